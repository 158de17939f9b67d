#include "queues/removal.hpp"

#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "queues/counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::queues {
namespace {

/// Why the broker did not find a queue: see why_not_found(). Asks who runs now, as a node may have gone while
/// the question stood, or others were dealt with.
std::string why_not_found_now(session::Management& api, management::Queue const& queue)
{
    constexpr base::milliseconds k_timeout = std::chrono::seconds(5);
    auto const answer = management::read_nodes(api.get(management::path::k_nodes, k_timeout));
    auto const* const nodes = management::value_of(answer);
    if (nodes == nullptr) {
        return why_not_found({}, {}); // it cannot be known
    }
    std::set<std::string> running;
    for (auto const& node : *nodes) {
        if (node.running) {
            running.insert(node.name);
        }
    }
    return why_not_found(queue, running);
}

} // namespace

View read_removable(session::Session& session)
{
    auto snapshot = health::take_snapshot(session, {.default_deadline = k_remove_time, .extends = true});
    fail_unless_reached(snapshot);
    bool const nodes_known =
        std::ranges::any_of(snapshot.nodes, [](health::Node const& node) { return node.view.has_value(); });
    if (!snapshot.queues && !nodes_known) {
        session::Management api(session, k_remove_time);
        snapshot.queues.emplace();
        for (auto& queue : api.get(management::path::k_queue_counts, management::read_queues, "queues")) {
            snapshot.queues->push_back({std::move(queue)});
        }
    }
    return view_of(std::move(snapshot), health::rules_of(session.settings()));
}

bool recount(session::Session& session, std::vector<Listed>& chosen, Removal const& removal, bool may_wait)
{
    constexpr base::milliseconds k_tick = std::chrono::seconds(6); // quorum queues report every 5 s by default
    auto const tick_deadline = session.clock.now() + (may_wait && !removal.purge ? k_tick : base::milliseconds(0));
    auto const needed = removal.purge ? QueueCounter::Current::ready : QueueCounter::Current::all;
    QueueCounter counter(session);
    bool current = true;
    for (auto& one : chosen) {
        current = !one.has("QUEUE-DOWN") && counter.count(one.queue, tick_deadline) >= needed && current;
    }
    return current;
}

std::string removal_obstacle(management::Queue const& queue, Removal const& removal)
{
    if (removal.if_empty && queue.messages_unacknowledged > 0U) { // which the broker's own check overlooks
        return "it has " + base::counted(*queue.messages_unacknowledged, "unacknowledged message");
    }
    return management::has_address(queue.name)
               ? ""
               : fmt::format("the management API cannot address this name; run rabbitmqctl {}_queue on a node",
                             removal.verb());
}

RemovalOutcome remove_queue(session::Management& api, management::Queue const& queue, Removal const& removal)
{
    if (auto const why = removal_obstacle(queue, removal); !why.empty()) {
        return {.queue = queue, .problem = why};
    }
    auto path = path_of(queue);
    if (removal.purge) {
        path += "/contents";
    } else if (removal.if_empty || removal.if_unused) {
        path +=
            fmt::format("?{}{}{}", removal.if_empty ? "if-empty=true" : "",
                        removal.if_empty && removal.if_unused ? "&" : "", removal.if_unused ? "if-unused=true" : "");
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
        return {.queue = queue, .problem = hidden.empty() && removal.purge ? "it no longer exists" : hidden};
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

RemovalOutcome remove_agreed(session::Management& api, Recount const& count_again, Listed const& agreed,
                             Removal removal)
{
    auto const most = removal.doomed(agreed.queue);
    if (!most || agreed.has("QUEUE-DOWN")) {
        return remove_queue(api, agreed.queue, removal);
    }
    health::Queue queue = agreed.queue;
    count_again(queue);
    if (auto const now = removal.doomed(queue); now > most) {
        management::Queue const& counted = queue;
        return {.queue = counted,
                .problem = fmt::format("it now has {}, not {}; run the command again, or use --yes for any number",
                                       base::counted(*now, "message"), base::format_count(*most)),
                .code = base::ExitCode::no};
    }
    removal.if_empty = removal.if_empty || (*most == 0 && queue.type == "classic"); // the broker checks once more
    return remove_queue(api, queue, removal);
}

void check_removable(std::vector<Listed> const& chosen, Removal const& removal)
{
    for (auto const& one : chosen) {
        if (removal.purge && one.queue.type == "stream") {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{} is a stream, which cannot be purged", health::queue_label(one.queue)),
                              "Limit it with max-age or max-length-bytes, or delete it and declare it again.");
        }
        if ((removal.if_empty || removal.if_unused) && one.queue.type != "classic") {
            throw base::Error(base::ExitCode::usage,
                              fmt::format("{}: --if-{} only works for classic queues, and this is a {}",
                                          health::queue_label(one.queue), removal.if_empty ? "empty" : "unused",
                                          one.queue.type == "stream" ? "stream" : one.queue.type + " queue"),
                              "RabbitMQ does not check these conditions for other types. See `rmqha queue status`.");
        }
    }
}

base::ExitCode exit_code_of(std::vector<RemovalOutcome> const& outcomes)
{
    auto const failed = std::ranges::count_if(outcomes, [](RemovalOutcome const& one) { return !one.problem.empty(); });
    auto const is_like_first = [&](RemovalOutcome const& one) { return one.code == outcomes.front().code; };
    return failed == 0                                    ? base::ExitCode::ok
           : failed < std::ssize(outcomes)                ? base::ExitCode::partial
           : std::ranges::all_of(outcomes, is_like_first) ? outcomes.front().code
                                                          : base::ExitCode::data;
}

} // namespace rmqha::queues
