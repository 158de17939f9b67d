#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/rules.hpp"
#include "cmd/queue/commands.hpp"
#include "queues/counter.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"
#include "topology/deletion.hpp"

#include "base/stop.hpp"
#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/table.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <utility>

namespace rmqha::cmd {

namespace {

using queues::Listed;
using queues::QueueCounter;

constexpr base::milliseconds k_remove_time =
    std::chrono::seconds(30); ///< for all of it, when no --deadline says otherwise

constexpr base::milliseconds k_topology_time = std::chrono::seconds(10);
constexpr base::milliseconds k_tick_time = std::chrono::seconds(6); ///< quorum queues report every 5 s by default

struct RemoveOptions {
    queues::Choice choice;
    bool purge = false;
    bool if_empty = false;
    bool if_unused = false;
    Accepted accepted;

    /// The messages that go: a purge leaves the unacknowledged ones.
    base::Told<std::uint64_t> doomed(management::Queue const& queue) const
    {
        return purge ? queue.messages_ready : queue.messages;
    }
    char const* verb() const { return purge ? "purge" : "delete"; }
    char const* done() const { return purge ? "purged" : "deleted"; }
};

/// The queues with what removing takes to know of them, also for a user whom nobody tells which nodes run: the broker
/// lists his queues all the same.
queues::View read_removable(Context& context)
{
    auto snapshot = health::take_snapshot(context, {.default_deadline = k_remove_time, .extends = true});
    fail_unless_reached(snapshot);
    bool const nodes_told =
        std::ranges::any_of(snapshot.nodes, [](health::Node const& node) { return node.view.has_value(); });
    if (!snapshot.queues && !nodes_told) {
        session::Management api(context, k_remove_time);
        snapshot.queues.emplace();
        for (auto& queue :
             api.get(management::path::k_queue_counts, management::read_queues, "queues")) {
            snapshot.queues->push_back({std::move(queue)});
        }
    }
    return queues::view_of(std::move(snapshot), health::rules_of(context.settings()));
}

struct Outcome {
    management::Queue queue;
    std::string problem;                        ///< empty: done
    base::ExitCode code = base::ExitCode::data; ///< to exit with when all have such a problem
    bool unknown = false;                       ///< whether it is done: no answer came
};

/// What deleting does to the messages that come later.
struct Consequences {
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> obstacles{}; ///< those that are unknown, and not accepted
    bool known = true;                             ///< false: the broker did not say in time
};

Consequences consequences_of(Context& context, std::vector<Listed> const& chosen, RemoveOptions const& options)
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
        api.allow(context, k_topology_time);
        auto found = topology::differences_by_deleting(topology::get_topology(api, chosen.front().queue.vhost), names);
        auto obstacles = topology::unaccepted_unknowns(found, options.accepted.keys());
        return {.differences = std::move(found), .obstacles = std::move(obstacles)};
    } catch (base::Error const& error) { // queues have to be deleted on a cluster in trouble, too
        context.console.warn(fmt::format("cannot tell which messages are routed to the queues: {}", error.what()));
        return {.known = false};
    }
}

/// Counts anew. Returns whether all counts are those of this moment.
bool count_anew(Context& context, std::vector<Listed>& chosen, RemoveOptions const& options)
{
    bool const is_read = context.dry_run() || !context.assumes_yes();
    auto const tick_deadline = context.clock.now() + (is_read && !options.purge ? k_tick_time : base::milliseconds(0));
    auto const needed = options.purge ? QueueCounter::Current::ready : QueueCounter::Current::all;
    QueueCounter counter(context);
    bool current = true;
    for (auto& one : chosen) {
        current = !one.has("QUEUE-DOWN") && counter.count(one.queue, tick_deadline) >= needed && current;
    }
    return current;
}

std::string plan_text(std::vector<Listed> const& chosen, RemoveOptions const& options, output::Layout layout)
{
    output::Table table({{"QUEUE", output::Align::left, true},
                         {"TYPE"},
                         {"MESSAGES", output::Align::right},
                         {"CONSUMERS", output::Align::right}});
    auto const count = [](std::optional<std::uint64_t> const& n) { return n ? base::format_count(*n) : "-"; };
    for (auto const& one : chosen) {
        table.add({queues::short_label(one.queue), one.queue.type, count(options.doomed(one.queue)),
                   count(one.queue.consumers)});
    }
    return table.render(layout);
}

std::string question(std::vector<Listed> const& chosen, bool current, RemoveOptions const& options)
{
    std::uint64_t messages = 0;
    std::uint64_t unacknowledged = 0;
    std::size_t unknown = 0;
    for (auto const& one : chosen) {
        auto const count = options.doomed(one.queue);
        auto const& held = one.queue.messages_unacknowledged;
        messages += count ? *count : 0;
        unacknowledged += held && !options.purge ? *held : 0;
        unknown += count ? 0U : 1U;
    }
    auto what = fmt::format("{} {}", options.verb(),
                            chosen.size() == 1 ? health::queue_label(chosen.front().queue)
                                               : fmt::format("these {} queues", base::format_count(chosen.size())));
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

std::string with_risk(std::string const& question, Consequences const& consequences)
{
    auto const risk = consequences.known ? topology::risk_text(consequences.differences)
                                         : "risk losing messages that are routed there";
    return risk.empty() ? question : fmt::format("{}, and {}", question, risk);
}

/// Why the broker is not even asked; empty when it is.
std::string obstacle(management::Queue const& queue, RemoveOptions const& options)
{
    if (options.if_empty && queue.messages_unacknowledged > 0U) { // which the broker's own check overlooks
        return "it has " + base::counted(*queue.messages_unacknowledged, "unacknowledged message");
    }
    return management::has_address(queue.name)
               ? ""
               : fmt::format("the management API cannot address this name; run rabbitmqctl {}_queue on a node",
                             options.verb());
}

/// Why the broker did not find a queue: see queues::why_not_found(). Asks who runs now, as a node may have gone while
/// the question stood, or others were dealt with.
std::string why_not_found_now(session::Management& api, management::Queue const& queue)
{
    constexpr base::milliseconds k_patience = std::chrono::seconds(5);
    auto const answer = management::read_nodes(api.get(management::path::k_nodes, k_patience));
    auto const* const nodes = management::value_of(answer);
    if (nodes == nullptr) {
        return queues::why_not_found({}, {}); // it cannot be known
    }
    std::set<std::string> running;
    for (auto const& node : *nodes) {
        if (node.running) {
            running.insert(node.name);
        }
    }
    return queues::why_not_found(queue, running);
}

Outcome remove_one(session::Management& api, management::Queue const& queue, RemoveOptions const& options)
{
    if (auto const why = obstacle(queue, options); !why.empty()) {
        return {.queue = queue, .problem = why};
    }
    auto path = path_of(queue);
    if (options.purge) {
        path += "/contents";
    } else if (options.if_empty || options.if_unused) {
        path +=
            fmt::format("?{}{}{}", options.if_empty ? "if-empty=true" : "",
                        options.if_empty && options.if_unused ? "&" : "", options.if_unused ? "if-unused=true" : "");
    }
    auto const written = api.write({.method = "DELETE", .path = path});
    auto const answer = management::read_written(written);
    auto const* const problem = management::problem_of(answer);
    if (problem == nullptr) {
        return {.queue = queue, .problem = {}};
    }
    using Kind = management::Problem::Kind;
    if (problem->kind == Kind::not_supported) { // 404
        auto const hidden = why_not_found_now(api, queue);
        return {.queue = queue, .problem = hidden.empty() && options.purge ? "it no longer exists" : hidden};
    }
    auto const* const fault = std::get_if<http::Fault>(&written);
    if (fault != nullptr && management::may_be_done(*fault)) {
        return {.queue = queue,
                .problem = problem->reason,
                .code = problem->kind == Kind::silent ? base::ExitCode::timeout : base::ExitCode::unavailable,
                .unknown = true};
    }
    if (fault != nullptr || problem->kind == Kind::credentials) {
        api.fail(*problem, health::queue_label(queue));
    }
    return {.queue = queue,
            .problem = problem->reason,
            .code = problem->kind == Kind::permission ? base::ExitCode::denied : base::ExitCode::data};
}

/// The same after a person has agreed to the queue's count: no more messages go than that.
Outcome remove_agreed(session::Management& api, QueueCounter& counter, Listed const& agreed, RemoveOptions options)
{
    auto const most = options.doomed(agreed.queue);
    if (!most || agreed.has("QUEUE-DOWN")) {
        return remove_one(api, agreed.queue, options);
    }
    health::Queue queue = agreed.queue;
    counter.count(queue);
    if (auto const now = options.doomed(queue); now > most) {
        management::Queue const& counted = queue;
        return {.queue = counted,
                .problem = fmt::format("it now has {}, not {}; run the command again, or use --yes for any number",
                                       base::counted(*now, "message"), base::format_count(*most)),
                .code = base::ExitCode::no};
    }
    options.if_empty = options.if_empty || (*most == 0 && queue.type == "classic"); // the broker has the last look
    return remove_one(api, queue, options);
}

/// What the broker would only find out halfway.
void check(std::vector<Listed> const& chosen, RemoveOptions const& options)
{
    for (auto const& one : chosen) {
        if (options.purge && one.queue.type == "stream") {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{} is a stream, which cannot be purged", health::queue_label(one.queue)),
                              "Limit it with max-age or max-length-bytes, or delete it and declare it again.");
        }
        if ((options.if_empty || options.if_unused) && one.queue.type != "classic") {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{}: --if-{} only works for classic queues, and this is a {}",
                                          health::queue_label(one.queue), options.if_empty ? "empty" : "unused",
                                          one.queue.type == "stream" ? "stream" : one.queue.type + " queue"),
                              "RabbitMQ does not check these conditions for other types. See `rmqha queue status`.");
        }
    }
}

base::ExitCode code_of(std::vector<Outcome> const& outcomes)
{
    auto const failed = std::ranges::count_if(outcomes, [](Outcome const& one) { return !one.problem.empty(); });
    auto const is_like_first = [&](Outcome const& one) { return one.code == outcomes.front().code; };
    return failed == 0                                    ? base::ExitCode::ok
           : failed < std::ssize(outcomes)                ? base::ExitCode::partial
           : std::ranges::all_of(outcomes, is_like_first) ? outcomes.front().code
                                                          : base::ExitCode::data;
}

base::ExitCode tell(Context& context, std::vector<Outcome> const& outcomes, Consequences const& consequences,
                    RemoveOptions const& options)
{
    auto& console = context.console;
    auto const done = fmt::format("{}{}", context.dry_run() ? "would be " : "", options.done());
    nlohmann::ordered_json list = nlohmann::ordered_json::array();
    for (auto const& one : outcomes) {
        if (context.wants_table()) {
            if (one.problem.empty()) {
                console.answer_line(fmt::format("{}: {}", health::queue_label(one.queue), options.done()));
            } else if (one.unknown) {
                console.error(fmt::format("{}: not known whether it was {}: {}", health::queue_label(one.queue),
                                          options.done(), one.problem),
                              fmt::format("Check `rmqha queue status` first: another {} would also remove messages "
                                          "that have arrived since.",
                                          options.verb()));
            } else {
                console.error(
                    fmt::format("{}: not {}: {}", health::queue_label(one.queue), options.done(), one.problem), "");
            }
            continue;
        }
        nlohmann::ordered_json const json{
            {"vhost", one.queue.vhost},
            {"name", one.queue.name},
            {"outcome", one.problem.empty() ? done
                        : one.unknown       ? "unknown"
                                            : "failed"},
            {"reason", one.problem},
            {"messages", output::or_null<nlohmann::ordered_json>(options.doomed(one.queue))}};
        if (context.format() == output::Format::ndjson) {
            console.answer(output::to_text(json, false));
        } else {
            list.push_back(json);
        }
    }
    if (context.format() == output::Format::json) {
        console.answer(
            output::to_text({{"schema_version", 1},
                             {"queues", list},
                             {"differences", differences_json(consequences.differences, consequences.obstacles)}}));
    } else if (context.format() == output::Format::ndjson && context.dry_run()) {
        note_differences(context, consequences.differences, consequences.obstacles);
    }
    return code_of(outcomes);
}

base::ExitCode preview(Context& context, std::vector<Listed> const& chosen, Consequences const& consequences,
                       RemoveOptions const& options)
{
    auto& console = context.console;
    std::vector<Outcome> outcomes;
    outcomes.reserve(chosen.size());
    for (auto const& one : chosen) {
        management::Queue const& queue = one.queue;
        outcomes.push_back({.queue = queue, .problem = obstacle(queue, options)});
    }
    if (context.wants_table()) {
        console.answer(
            fmt::format("would {}:\n{}{}", options.verb(), plan_text(chosen, options, console.layout()),
                        differences_page(consequences.differences, consequences.obstacles, console.layout())));
        for (auto const& one : outcomes) {
            if (!one.problem.empty()) {
                console.warn(fmt::format("{}: {}", health::queue_label(one.queue), one.problem));
            }
        }
    } else {
        tell(context, outcomes, consequences, options);
    }
    return consequences.obstacles.empty() ? code_of(outcomes) : base::ExitCode::no;
}

base::ExitCode remove_all(Context& context, std::vector<Listed> const& chosen, Consequences const& consequences,
                          RemoveOptions const& options)
{
    session::Management api(context, k_remove_time);
    api.allow(context, k_remove_time); // the time that counting took does not count
    QueueCounter counter(context);
    std::vector<Outcome> outcomes;
    try {
        for (auto const& one : chosen) {
            context.stop.throw_if_requested();
            if (context.clock.now() >= api.deadline()) {
                throw base::Error(base::ExitCode::timeout, "the deadline passed", "Allow more time with --deadline.");
            }
            outcomes.push_back(context.assumes_yes() ? remove_one(api, one.queue, options)
                                                     : remove_agreed(api, counter, one, options));
        }
    } catch (...) { // what is done is told, whatever ends it
        tell(context, outcomes, consequences, options);
        context.console.note(
            fmt::format("{} of {} queues were not finished", chosen.size() - outcomes.size(), chosen.size()));
        throw;
    }
    return tell(context, outcomes, consequences, options);
}

base::ExitCode remove(Context& context, RemoveOptions const& options)
{
    check_queue_choice(options.choice);
    auto const view = read_removable(context);
    auto chosen = chosen_queues(context, view, options.choice);
    auto& console = context.console;
    if (chosen.empty()) {
        console.note("no queue matches: nothing to do");
        return tell(context, {}, {}, options);
    }
    check(chosen, options);
    auto const consequences = consequences_of(context, chosen, options);
    bool const current = count_anew(context, chosen, options);
    if (context.dry_run()) {
        if (!current) {
            console.note("some counts may be up to 5s old");
        }
        return preview(context, chosen, consequences, options);
    }
    if (chosen.size() > 1) {
        console.note(
            fmt::format("about to {}:\n{}", options.verb(), plan_text(chosen, options, {.width = console.width()})));
    }
    note_differences(context, consequences.differences, consequences.obstacles);
    topology::refuse(consequences.obstacles);
    if (!context.confirmed(with_risk(question(chosen, current, options), consequences))) {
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
    sub.add_flag("--if-empty", deleting->if_empty, "delete only if the queue has no messages, ready or unacknowledged");
    sub.add_flag("--if-unused", deleting->if_unused, "delete only if the queue has no consumers");
    add_accept(sub, deleting->accepted);
    sub.set_examples(
        {{"rmqha queue delete old --if-empty --if-unused", "delete a queue only if it is empty and unused"},
         {"rmqha queue delete --pattern '^test\\.' --dry-run", "show which queues would be deleted"}});
    sub.set_action(Effect::plans, remove, deleting);

    auto const purging = std::make_shared<RemoveOptions>();
    purging->purge = true;
    auto const purge = queue.add_command("purge", "Drop all ready messages of queues; asks first");
    add_queue_choice(purge, purging->choice, "");
    purge.set_examples({{"rmqha queue purge jobs", "ask first; unacknowledged messages stay"},
                        {"rmqha queue purge --pattern '^test\\.' --yes", "do not ask, for scripts"}});
    purge.set_action(Effect::plans, remove, purging);
}

} // namespace rmqha::cmd
