#include "recover/reload_decision.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "recover/replica_decision.hpp"

#include <fmt/format.h>

namespace rmqha::recover {
namespace {

/// `problem` has the remedy for when the restart does not help.
Decision reload_step(Facts const& facts, Wanted const& wanted, Tried const& tried, Stuck problem)
{
    auto const node = problem.node;
    if (!facts.missing({node}).empty() || (!wanted.node.empty() && wanted.node != node)) {
        problem.remedy = "A restart of that node may help: " + base::command("rmqha failover recover --cluster");
        return wait_or_stuck(facts, problem);
    }
    if (!facts.settled || tried.contains("reload", node)) { // a mirror may be about to take over
        return wait_or_stuck(facts, problem);
    }
    return Step{.code = "reload",
                .node = node,
                .reason = problem.reason,
                .loss = {},
                .commands = {{node, runner::Act::stop}, {node, runner::Act::start}}};
}

} // namespace

std::optional<Decision> step_for_vhosts(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (!facts.census || facts.census->down_vhosts.empty()) {
        return std::nullopt;
    }
    auto const& [node, vhost] = *facts.census->down_vhosts.begin();
    return reload_step(facts, wanted, tried,
                       {node, fmt::format("vhost \"{}\" is down there", vhost),
                        "A restart did not help. The node's log has the reason, after \"Unable to recover vhost\"."});
}

std::optional<Decision> step_for_leftovers(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (auto const* const reporter = stale_partition_reporter(facts, tried)) {
        return reload_step(
            facts, wanted, tried,
            {reporter->name, "still reports the partition", "A restart did not help. Check the network."});
    }
    auto queues = facts.census->where(
        [](ReplicaGroup const& queue) { return queue.kind == ReplicaGroup::Kind::classic && !queue.has_leader(); });
    if (queues.empty()) {
        return std::nullopt;
    }
    auto const& first = *queues.front();
    auto const& node = first.members.front().node;
    std::erase_if(queues, [&](auto const* one) { return !one->on(node) || one->is_dead() != first.is_dead(); });
    auto const deletion = base::command("rmqha queue delete --vhost {} {name}", first.vhost, first.name);
    if (!contains(facts.serving().front()->members, node)) {
        return Stuck{node, "it has left the cluster, but is still the home of " + labels_of(queues),
                     "Delete such a queue, and declare it again: " + deletion};
    }
    if (!first.is_dead()) {
        return wait_or_stuck(facts, {node, "there is no answer from " + labels_of(queues),
                                     "The node may be overloaded. Check its log, and run the same command again."});
    }
    return reload_step(facts, wanted, tried,
                       {node, "no process is running for " + labels_of(queues),
                        "A restart did not help. Check the node's log. To give up such a queue: " + deletion});
}

} // namespace rmqha::recover
