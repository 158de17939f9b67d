#include "safety/rebalance.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "health/findings.hpp"
#include "health/snapshots.hpp"
#include "output/console.hpp"
#include "queues/rebalance.hpp"
#include "safety/harms.hpp"
#include "safety/replicas.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::safety {

RebalanceVerdict may_rebalance(health::Snapshot const& snapshot, RebalanceIntent intent)
{
    StopFacts const facts{.user = {}, .snapshot = snapshot, .members = {}, .hidden_vhosts = snapshot.hidden_vhosts};
    auto const harms = harms_of(facts, {.nodes = {}, .disturbance = Disturbance::move_leaders});
    auto const losses = losses_among(harms);
    if (!losses.empty() && is_unchecked(losses.front())) {
        return {.refusal = "mirrors may be unsynchronised, as the queues were " + losses.front().reason,
                .remedy = "Use a user with the tag administrator, who can query the management API."};
    }
    if (!losses.empty()) {
        return {.refusal = fmt::format("{} of the queues {} an unsynchronised mirror, such as {}: moving their leaders "
                                       "would lose messages",
                                       base::format_count(losses.size()), losses.size() == 1 ? "has" : "have",
                                       losses.front().object),
                .remedy = "Synchronise them first, in each vhost: " + base::command("rmqha queue sync --all")};
    }
    if (!intent.synchronises && !harms.empty()) {
        return {.refusal = fmt::format("{}: {}", harms.front().object, harms.front().reason),
                .remedy = "This synchronises them again: " + base::command("rmqha queue rebalance")};
    }
    return {};
}

std::vector<std::string> rebalance_command(health::Snapshot const& snapshot)
{
    return {"rabbitmq-queues", "rebalance", may_rebalance(snapshot) ? "all" : "quorum"};
}

bool needs_another_rebalance(health::Snapshot const& snapshot)
{
    auto const is_mirrored = [](health::Queue const& queue) { return queue.mirrors && !queue.mirrors->empty(); };
    if (!snapshot.queues || std::ranges::none_of(*snapshot.queues, is_mirrored)) {
        return false;
    }
    std::vector<health::Finding> skewed;
    health::add_leader_findings(snapshot, {}, skewed);
    return !skewed.empty();
}

health::Snapshot require_safe_move(session::Session& session)
{
    constexpr auto k_queue_list_time = std::chrono::seconds(10);
    auto snapshot = health::Snapshots(session, {}).take(session.clock.now() + k_queue_list_time);
    if (auto const verdict = may_rebalance(snapshot); !verdict) {
        throw base::Error(base::ExitCode::unavailable, verdict.refusal, verdict.remedy);
    }
    return snapshot;
}

void move_leaders(session::Session& session, queues::Rebalancer& rebalancer, base::milliseconds timeout)
{
    auto const snapshot = require_safe_move(session);
    try {
        rebalancer.run(timeout);
        restore_replicas(session, replicas_of(snapshot));
    } catch (...) {
        if (!may_rebalance(snapshot, {.synchronises = false})) {
            session.console.warn("mirrored queues that have moved may lack a synchronised mirror; once the leaders "
                                 "have stopped moving, run in each vhost: " +
                                 base::command("rmqha queue sync --all"));
        }
        throw;
    }
}

} // namespace rmqha::safety
