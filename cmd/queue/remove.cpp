#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/queue/commands.hpp"
#include "cmd/queue/reading.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "dump/saver.hpp"
#include "dump/saving.hpp"
#include "flow/link_backlog.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"
#include "queues/removal.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/deletion.hpp"
#include "transfer/browsing.hpp"
#include "transfer/match_counter.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <span>
#include <utility>

namespace rmqha::cmd {

namespace {

using queues::Doomed;
using queues::k_remove_time;
using queues::RemovalOutcome;

constexpr base::milliseconds k_topology_time = std::chrono::seconds(10);

struct RemoveOptions : queues::Removal {
    queues::Choice choice;
    Accepted accepted;
    std::optional<std::string> save;
    Where where;
    bool only_empty = false; ///< implies if_empty, and a queue that is not empty is no error
    bool only_unused = false;

    dump::SavedRemoval saving(Context const& context) const
    {
        return {.removal = *this,
                .file = save.value_or(""),
                .any_number = context.assumes_yes(),
                .accepted = accepted.keys(),
                .where = where.conditions};
    }
};

/// What deleting does to the messages that come later.
struct Consequences {
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> obstacles{}; ///< those that are unknown, and not accepted
    bool known = true;                             ///< false: the broker did not say in time
    std::vector<RemovalOutcome> spared{};          ///< by --if-empty or --if-unused
    /// Of --where, by queue; empty: no queue was read.
    std::map<std::string, transfer::MatchCount> matches{};
};

/// For a dry run, for the question, and for the check of a value that looks like syntax.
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

Consequences consequences_of(Context& context, std::vector<Doomed> const& chosen, RemoveOptions const& options)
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
        auto obstacles = topology::unaccepted_unknowns(found, options.accepted.keys());
        return {.differences = std::move(found), .obstacles = std::move(obstacles)};
    } catch (base::Error const& error) { // queues have to be deleted on a cluster in trouble, too
        context.console.warn(fmt::format("cannot tell which messages are routed to the queues: {}", error.what()));
        return {.known = false};
    }
}

std::string plan_text(std::vector<Doomed> const& chosen, output::Layout layout)
{
    output::Table table({{"QUEUE", output::Align::left, true},
                         {"TYPE"},
                         {"MESSAGES", output::Align::right},
                         {"CONSUMERS", output::Align::right}});
    auto const count = [](std::optional<std::uint64_t> const& n) { return n ? base::format_count(*n) : "-"; };
    constexpr std::size_t k_most_idle = 50;
    std::size_t idle = 0;
    for (auto const& one : chosen) {
        if (layout.verbose || !one.messages.is_zero() || one.queue.consumers != 0U || ++idle <= k_most_idle) {
            table.add({queues::short_label(one.queue), one.queue.type, count(one.messages.number),
                       count(one.queue.consumers)});
        }
    }
    auto text = table.render(layout);
    if (idle > k_most_idle) {
        text += fmt::format("and {} more without messages or consumers; --verbose lists them\n",
                            base::format_count(idle - k_most_idle));
    }
    return text;
}

std::string saving_text(RemoveOptions const& options)
{
    return options.save ? fmt::format("save the messages in {}, and ", output::escaped(*options.save)) : "";
}

bool are_current(std::vector<Doomed> const& chosen)
{
    return std::ranges::all_of(chosen, [](Doomed const& one) { return one.messages.exact; });
}

std::string question(std::vector<Doomed> const& chosen, Consequences const& consequences, RemoveOptions const& options)
{
    std::uint64_t messages = 0;
    std::uint64_t unacknowledged = 0;
    std::size_t unknown = 0;
    bool const current = are_current(chosen);
    for (auto const& one : chosen) {
        auto const count = one.messages.number;
        auto const& held = one.queue.messages_unacknowledged;
        messages += count ? *count : 0;
        unacknowledged += held && !options.purge ? *held : 0;
        unknown += count ? 0U : 1U;
    }
    auto what = fmt::format("{} {}", options.verb(),
                            chosen.size() == 1 ? health::queue_label(chosen.front().queue)
                                               : fmt::format("these {} queues", base::format_count(chosen.size())));
    if (!options.where.conditions.empty()) {
        transfer::MatchCount all{.matching = messages};
        for (auto const& [name, count] : consequences.matches) {
            all.read += count.read;
        }
        return fmt::format("drop {} from {} ({})", base::counted(messages, "selected message"),
                           what.substr(what.find(' ') + 1), matches_text(all));
    }
    if (unknown == chosen.size()) {
        return what + " with an unknown number of messages";
    }
    if (chosen.size() == 1 && messages == 0 && current) {
        return what;
    }
    return fmt::format("{} with {}{}{}{}", what, unknown > 0 ? "at least " : "", base::counted(messages, "message"),
                       unacknowledged > 0 ? fmt::format(" ({} unacknowledged)", base::format_count(unacknowledged))
                                          : "",
                       current ? "" : ", as of up to 5s ago");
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

void drop_unselected(Context& context, std::vector<RemovalOutcome>& outcomes, RemoveOptions const& options)
{
    std::erase_if(outcomes, [&](RemovalOutcome const& one) {
        bool const is_dropped = one.is_unmet && (options.only_empty || options.only_unused);
        if (is_dropped) {
            context.console.detail(fmt::format("keeping {}: {}", health::queue_label(one.doomed.queue), one.problem));
        }
        return is_dropped;
    });
}

base::ExitCode tell(Context& context, std::vector<RemovalOutcome> outcomes, Consequences const& consequences,
                    RemoveOptions const& options)
{
    auto& console = context.console;
    std::ranges::copy(consequences.spared, std::back_inserter(outcomes));
    drop_unselected(context, outcomes, options);
    auto const done = fmt::format("{}{}", context.dry_run() ? "would be " : "", options.done());
    auto const has_changed = [&](RemovalOutcome const& one) {
        return !context.dry_run() && (one.unknown || one.code == base::ExitCode::partial ||
                                      (one.problem.empty() && !(options.purge && one.doomed.messages.is_zero())));
    };
    nlohmann::ordered_json list = nlohmann::ordered_json::array();
    for (auto const& one : outcomes) {
        if (context.wants_table()) {
            if (one.problem.empty()) {
                console.answer_line(
                    fmt::format("{}: {}{}", health::queue_label(one.doomed.queue), options.done(),
                                options.where.conditions.empty()
                                    ? ""
                                    : " " + base::counted(one.doomed.messages.lower_bound(), "selected message")));
            } else if (one.unknown) {
                console.error(fmt::format("{}: not known whether it was {}: {}", health::queue_label(one.doomed.queue),
                                          options.done(), one.problem),
                              fmt::format("Check `rmqha queue status` first: another {} would also remove messages "
                                          "that have arrived since.",
                                          options.verb()));
            } else {
                console.error(
                    fmt::format("{}: not {}: {}", health::queue_label(one.doomed.queue), options.done(), one.problem),
                    "");
            }
            continue;
        }
        nlohmann::ordered_json json{{"vhost", one.doomed.queue.vhost},
                                    {"name", one.doomed.queue.name},
                                    {"outcome", one.problem.empty() ? done
                                                : one.unknown       ? "unknown"
                                                                    : "failed"},
                                    {"reason", one.problem},
                                    {"messages", output::or_null<nlohmann::ordered_json>(one.doomed.messages.number)},
                                    {"changed", has_changed(one)}};
        if (auto const count = consequences.matches.find(one.doomed.queue.name);
            context.dry_run() && count != consequences.matches.end()) {
            json["matches"] = matches_json(count->second);
        }
        if (context.format() == output::Format::ndjson) {
            console.answer(output::to_text(json, false));
        } else {
            list.push_back(json);
        }
    }
    if (context.format() == output::Format::json) {
        console.answer(output::to_text(
            output::document({{"queues", list},
                              {"differences", differences_json(consequences.differences, consequences.obstacles)},
                              {"changed", std::ranges::any_of(outcomes, has_changed)}})));
    } else if (context.format() == output::Format::ndjson && context.dry_run()) {
        note_differences(context, consequences.differences, consequences.obstacles);
    }
    bool const is_partial = std::ranges::count(outcomes, base::ExitCode::partial, &RemovalOutcome::code) > 0;
    return is_partial ? base::ExitCode::partial : queues::exit_code_of(outcomes);
}

base::ExitCode preview(Context& context, std::vector<Doomed> const& chosen, Consequences const& consequences,
                       RemoveOptions const& options)
{
    auto& console = context.console;
    std::vector<RemovalOutcome> outcomes;
    outcomes.reserve(chosen.size());
    for (auto const& one : chosen) {
        outcomes.push_back(options.save ? RemovalOutcome{one, dump::saving_obstacle(one, options), base::ExitCode::no}
                                        : RemovalOutcome{one, queues::removal_obstacle(one.queue, options)});
    }
    auto const planned = outcomes;
    std::ranges::copy(consequences.spared, std::back_inserter(outcomes));
    if (context.wants_table()) {
        console.answer(fmt::format("would {}{}{}:\n{}", saving_text(options), options.verb(),
                                   consequences.matches.empty() ? "" : " the matching messages of",
                                   plan_text(chosen, console.layout())));
        for (auto const& [name, count] : consequences.matches) {
            console.answer_line(fmt::format(R"(queue "{}": {})", name, matches_text(count)));
        }
        console.answer(differences_page(consequences.differences, consequences.obstacles, console.layout()));
        for (auto const& one : outcomes) {
            if (!one.problem.empty()) {
                console.warn(fmt::format("{}: {}", health::queue_label(one.doomed.queue), one.problem));
            }
        }
    } else {
        tell(context, planned, consequences, options);
    }
    warn_of_messages_hit(context, consequences.differences);
    return consequences.obstacles.empty() ? queues::exit_code_of(outcomes) : base::ExitCode::no;
}

base::ExitCode remove_all(Context& context, std::vector<Doomed> const& chosen, Consequences const& consequences,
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
        tell(context, outcomes, consequences, options);
        context.console.note(
            fmt::format("{} of {} queues were not finished", chosen.size() - outcomes.size(), chosen.size()));
        throw;
    }
    auto const code = tell(context, outcomes, consequences, options);
    for (auto const& one : outcomes) {
        if (one.problem.empty() && options.where.conditions.empty()) {
            transfer::clear_mark_after_removal(context, counter, one.doomed.queue.name, options.purge);
        }
    }
    return code;
}

base::ExitCode remove(Context& context, RemoveOptions const& options)
{
    check_queue_choice(options.choice);
    transfer::MatchCounter matches(context, {.command = "queue purge",
                                             .selection = transfer::Selection(options.where.conditions),
                                             .misreadings = options.where.misreadings(),
                                             .accepted = options.accepted.keys()});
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
        return tell(context, {}, {}, options);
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
        return tell(context, spared, {}, options);
    }
    auto const unsaved = options.save ? dump::check_removal(context, chosen, options.saving(context))
                                      : std::vector<topology::Difference>{};
    auto consequences = consequences_of(context, chosen, options);
    consequences.spared = std::move(spared);
    std::ranges::copy(unsaved, std::back_inserter(consequences.differences));
    std::ranges::copy(topology::unaccepted(unsaved, topology::Impact::unknown, options.accepted.keys()),
                      std::back_inserter(consequences.obstacles));
    bool const is_shown = context.dry_run() || !context.assumes_yes();
    if (!options.where.conditions.empty() && consequences.obstacles.empty() && (is_shown || matches.needs_count())) {
        consequences.matches = count_matches(context, matches, chosen);
    }
    if (context.dry_run()) {
        if (!are_current(chosen)) {
            console.note("some counts may be up to 5s old");
        }
        auto const code = preview(context, chosen, consequences, options);
        matches.refuse_misreading();
        return code;
    }
    matches.refuse_misreading();
    for (auto& one : chosen) {
        if (auto const count = consequences.matches.find(one.queue.name);
            count != consequences.matches.end() && count->second.matching) {
            one.messages = {count->second.matching, true};
        }
    }
    if (chosen.size() > 1) {
        console.note(fmt::format("about to {}:\n{}", options.verb(),
                                 plan_text(chosen, {.width = console.width(), .verbose = console.layout().verbose})));
    }
    auto const action = saving_text(options) + question(chosen, consequences, options) +
                        (consequences.known ? "" : ", and risk losing messages that are routed there");
    if (!passes_gate(context, action, consequences.differences, consequences.obstacles)) {
        console.note(fmt::format("nothing was {}", options.done()));
        return base::ExitCode::no;
    }
    return remove_all(context, chosen, consequences, options);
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
    add_accept(sub, deleting->accepted);
    sub.set_examples(
        {{"rmqha queue delete old --if-empty --if-unused", "delete a queue only if it is empty and unused"},
         {"rmqha queue delete --pattern '^tmp' --only-empty --only-unused --yes", "a nightly clean-up"},
         {"rmqha queue delete --pattern '^test\\.' --dry-run", "show which queues would be deleted"}});
    sub.set_action(Effect::plans, remove, deleting);

    auto const purging = std::make_shared<RemoveOptions>();
    purging->purge = true;
    auto const purge = queue.add_command("purge", "Drop all ready messages of queues; asks first");
    add_queue_choice(purge, purging->choice, "");
    purge.add_if_exists("queue", &purging->choice.if_exists);
    add_where(purge, purging->where);
    purge.add_text("--save", purging->save, "FILE", "save the messages in this new dump file first").refuse_empty();
    add_accept(purge, purging->accepted);
    purge.set_examples({{"rmqha queue purge jobs", "ask first; unacknowledged messages stay"},
                        {"rmqha queue purge jobs --save jobs.dump", "keep them in a file for `queue load`"},
                        {"rmqha queue purge dead --where 'age>7d'", "drop only the old ones"},
                        {"rmqha queue purge --pattern '^test\\.' --yes", "do not ask, for scripts"}});
    purge.set_action(Effect::plans, remove, purging);
}

} // namespace rmqha::cmd
