#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/reading.hpp"
#include "cmd/queue/remove_page.hpp"

#include "base/advice.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "dump/saver.hpp"
#include "dump/saving.hpp"
#include "flow/link_backlog.hpp"
#include "queues/removal.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/deletion.hpp"
#include "transfer/browsing.hpp"
#include "transfer/match_counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <ranges>
#include <span>
#include <utility>

namespace rmqha::cmd {

namespace {

using queues::Doomed;
using queues::k_remove_time;
using queues::RemovalOutcome;

constexpr base::milliseconds k_topology_time = std::chrono::seconds(10);

/// For a dry run, and for the question.
std::map<std::string, transfer::MatchCount> count_matches(Context& context, transfer::MatchCounter& counter,
                                                          std::vector<Doomed> const& chosen)
{
    std::map<std::string, transfer::MatchCount> matches;
    for (auto const& one : chosen) {
        auto const& name = one.queue.name;
        matches[name] = one.is_down              ? transfer::MatchCount{.why_unknown = "the queue is down"}
                        : !context.dry_run()     ? counter.count(name)
                        : one.messages.is_zero() ? transfer::MatchCount{.matching = 0}
                                                 : counter.preview(name);
    }
    return matches;
}

RemovalConsequences consequences_of(Context& context, std::vector<Doomed> const& chosen, RemoveOptions const& options)
{
    if (options.purge) {
        return {};
    }
    std::vector<std::string> names;
    names.reserve(chosen.size());
    for (auto const& one : chosen) {
        names.push_back(one.queue.name);
    }
    try {
        session::Management api(context, k_remove_time);
        api.limit(context, k_topology_time);
        auto found = topology::differences_by_deleting(topology::get_topology(api, chosen.front().queue.vhost), names);
        std::ranges::move(
            flow::link_losses(context, api, chosen.front().queue.vhost, {.queues = {names.begin(), names.end()}}),
            std::back_inserter(found));
        auto obstacles =
            topology::unaccepted(topology::objections_among(found), topology::Impact::unknown, context.accepted());
        return {.differences = std::move(found), .obstacles = std::move(obstacles)};
    } catch (base::Error const& error) {
        return {.why_unknown = error.what()};
    }
}

/// For --only-empty and --only-unused, a figure that may be seconds old is reason enough to keep a queue.
std::string why_unselected(Doomed const& one, RemoveOptions const& options)
{
    auto const& queue = one.queue;
    if (options.only_empty && (one.messages.lower_bound() > 0 || queue.messages_unacknowledged > 0U)) {
        return "it is not empty";
    }
    bool const is_used = (options.only_unused && queue.consumers > 0U) ||
                         (queue.exclusive && (options.only_empty || options.only_unused));
    return is_used ? "it is in use" : "";
}

base::ExitCode remove_all(Context& context, std::vector<Doomed> const& chosen, RemovalConsequences const& consequences,
                          RemoveOptions const& options)
{
    session::Management api(context, k_remove_time);
    constexpr base::milliseconds k_each{200};
    // The time that counting took does not count.
    api.allow(context, k_remove_time + 2 * topology::k_tick_time + k_each * std::ssize(chosen));
    topology::Counter counter(context);
    queues::Consent const consent{.time = context.clock.now(), .any_number = context.assumes_yes()};
    std::vector<RemovalOutcome> outcomes;
    try {
        if (options.save) {
            dump::remove_saving(context, chosen, options.saving(context), outcomes);
        } else if (!options.where.conditions.empty()) {
            dump::purge_selected(context, chosen, options.saving(context), outcomes);
        }
        for (auto const& one : std::span(chosen).subspan(outcomes.size())) {
            context.stop.throw_if_requested();
            if (context.clock.now() >= api.deadline()) {
                throw base::Error(base::ExitCode::timeout, "the deadline passed", "Allow more time with --deadline.");
            }
            outcomes.push_back(queues::remove_agreed(api, counter, one, options, consent));
        }
    } catch (...) { // what is done is told, whatever ends it
        report_removal(context, outcomes, consequences, options);
        context.console.note(
            fmt::format("{} of {} queues were not finished", chosen.size() - outcomes.size(), chosen.size()));
        throw;
    }
    auto const code = report_removal(context, outcomes, consequences, options);
    for (auto const& one : outcomes) {
        if (one.problem.empty() && options.where.conditions.empty()) {
            transfer::clear_mark_after_removal(context, counter, one.doomed.queue.name, options.purge);
        }
    }
    return code;
}

/// With --where: refuses a negated field that no message has, and counts the matches if somebody will see the number.
std::map<std::string, transfer::MatchCount> check_matches(Context& context, std::vector<Doomed>& chosen,
                                                          RemoveOptions const& options)
{
    transfer::MatchCounter counter(context, {.command = "queue purge",
                                             .selection = transfer::Selection(options.where.conditions),
                                             .accepted = context.accepted()});
    if (!options.where.is_literal && !context.dry_run()) {
        counter.require_negated_fields(chosen | std::views::filter(std::not_fn(&Doomed::is_down)) |
                                       std::views::transform([](Doomed const& one) { return one.queue.name; }) |
                                       std::ranges::to<std::vector>());
    }
    if (context.assumes_yes() && !context.dry_run()) {
        return {};
    }
    auto matches = count_matches(context, counter, chosen);
    for (auto& one : chosen) {
        if (auto const matching = matches.at(one.queue.name).matching; matching && !context.dry_run()) {
            one.messages = {matching, true};
        }
    }
    return matches;
}

ExitStatus remove_chosen(Context& context, std::vector<Doomed> chosen, std::vector<RemovalOutcome> const& spared,
                         RemoveOptions const& options)
{
    auto const unsaved = options.save ? dump::check_removal(context, chosen, options.saving(context))
                                      : std::vector<topology::Difference>{};
    auto const obstacles = topology::unaccepted(unsaved, topology::Impact::unknown, context.accepted());
    auto const matches = options.where.conditions.empty() || !obstacles.empty()
                             ? std::map<std::string, transfer::MatchCount>{}
                             : check_matches(context, chosen, options);
    auto& console = context.console;
    if (chosen.size() > 1 && !context.dry_run()) {
        console.note(
            fmt::format("about to {}:\n{}", options.verb(),
                        removal_table(chosen, {.width = console.width(), .verbose = console.layout().verbose})));
    }
    RemovalConsequences consequences;
    auto const plan = [&] {
        consequences = consequences_of(context, chosen, options);
        consequences.spared = spared;
        consequences.matches = matches;
        consequences.differences.append_range(unsaved);
        consequences.obstacles.append_range(obstacles);
        auto made = plan_with_waiting(context, removal_question(chosen, consequences, options),
                                      consequences.differences, consequences.obstacles);
        if (!consequences.why_unknown.empty()) {
            made.obstacles.push_back(unchecked_effect(consequences.why_unknown));
        }
        return made;
    };
    return run_change(context, {.plan = plan,
                                .preview = [&] { return preview_removal(context, chosen, consequences, options); },
                                .apply = [&] { return remove_all(context, chosen, consequences, options); },
                                .declined = options.purge ? "nothing was purged" : "nothing was deleted"});
}

ExitStatus remove(Context& context, RemoveOptions const& options)
{
    check_queue_choice(options.choice);
    queues::require_anchored(options.choice.pattern);
    if (options.save) {
        dump::check_destination(*options.save);
    }
    auto const view = queues::read_removable(context, options.choice);
    auto listed = chosen_queues(context, view, options.choice);
    auto& console = context.console;
    for (auto const& name : options.choice.names) {
        if (options.choice.if_exists &&
            std::ranges::count(listed, name, [](auto const& one) { return one.queue.name; }) == 0) {
            console.note(fmt::format(R"(queue "{}" in vhost "{}": no such queue; nothing to do)", name,
                                     context.settings().vhost));
        }
    }
    if (auto const skipped = queues::skip_site_queues(listed, options.choice); skipped > 0) {
        console.note(fmt::format("skipping {} of `rmqha site`", base::counted(skipped, "queue")));
    }
    if (listed.empty()) {
        if (options.choice.names.empty()) {
            console.note("no queue matches: nothing to do");
        }
        return report_removal(context, {}, {}, options);
    }
    queues::check_removable(listed, options);
    auto chosen = queues::count_doomed(context, listed, options, context.dry_run() || !context.assumes_yes());
    std::vector<RemovalOutcome> spared;
    auto awaited = options.if_empty ? queues::awaited_messages(context, chosen.front().queue.vhost)
                                    : std::map<std::string, std::string>{};
    std::erase_if(chosen, [&](Doomed const& one) {
        auto why = queues::unmet_condition(one, options, options.save.has_value());
        why = why.empty() ? why_unselected(one, options) : why;
        why = why.empty() ? awaited[one.queue.name] : why;
        if (!why.empty()) {
            spared.push_back({.doomed = one, .problem = why, .is_unmet = true});
        }
        return !why.empty();
    });
    drop_unselected(context, spared, options);
    if (chosen.empty()) {
        if (spared.empty()) {
            console.note("no queue matches: nothing to do");
        }
        return report_removal(context, spared, {}, options);
    }
    return remove_chosen(context, chosen, spared, options);
}

} // namespace

void add_queue_remove(Command queue)
{
    auto const deleting = std::make_shared<RemoveOptions>();
    auto const sub = queue.add_command("delete", "Delete queues with all their messages; asks first");
    add_queue_choice(sub, deleting->choice, "");
    auto const if_empty = sub.add_flag("--if-empty", deleting->if_empty,
                                       "delete only if the queue has no messages: ready, unacknowledged or delayed");
    sub.add_if_exists("queue", &deleting->choice.if_exists);
    auto const if_unused =
        sub.add_flag("--if-unused", deleting->if_unused, "delete only if the queue has no consumers");
    auto const save = sub.add_text("--save", deleting->save, "FILE", "save the messages in this new dump file first")
                          .refuse_empty()
                          .excludes(if_empty);
    for (auto const option : {sub.add_flag("--only-empty", deleting->only_empty,
                                           "like --if-empty, but skip the other queues without an error"),
                              sub.add_flag("--only-unused", deleting->only_unused,
                                           "like --if-unused, but skip the other queues without an error")}) {
        option.excludes(if_empty).excludes(if_unused).excludes(save);
    }
    sub.add_check([&options = *deleting](Context&) {
        options.if_empty = options.if_empty || options.only_empty;
        options.if_unused = options.if_unused || options.only_unused;
    });
    add_accept(sub);
    sub.set_examples(
        {{"rmqha queue delete old --if-empty --if-unused", "delete a queue only if it is empty and unused"},
         {"rmqha queue delete --pattern '^tmp' --only-empty --only-unused --yes", "a nightly clean-up"},
         {"rmqha queue delete --pattern '^test\\.' --dry-run", "show which queues would be deleted"}});
    sub.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, remove, deleting);

    auto const purging = std::make_shared<RemoveOptions>();
    purging->purge = true;
    auto const purge = queue.add_command("purge", "Drop all ready messages of queues; asks first");
    add_queue_choice(purge, purging->choice, "");
    purge.add_if_exists("queue", &purging->choice.if_exists);
    add_where(purge, purging->where);
    purge.add_text("--save", purging->save, "FILE", "save the messages in this new dump file first").refuse_empty();
    add_accept(purge);
    purge.set_examples({{"rmqha queue purge jobs", "ask first; unacknowledged messages stay"},
                        {"rmqha queue purge jobs --save jobs.dump", "keep them in a file for `queue load`"},
                        {"rmqha queue purge dead --where 'age>7d'", "drop only the old ones"},
                        {"rmqha queue purge --pattern '^test\\.' --yes", "do not ask, for scripts"}});
    purge.option("--accept")
        .unused_if(without({purge.option("--save"), purge.option("--where")}),
                   "a plain purge has no objections; to skip its question, use --yes");
    purge.set_action({needs::k_api_and_amqp, Effect::changes, Scope::vhost}, remove, purging);
}

} // namespace rmqha::cmd
