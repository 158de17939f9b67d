#include "base/advice.hpp"
#include "base/told.hpp"
#include "flow/phrases.hpp"
#include "health/findings.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <set>

namespace rmqha::health {

namespace {

base::Advice restore_coordinator()
{
    return "restore the missing members: " + base::command("rmqha failover recover --cluster");
}

/// Where replicas are known to take part. Up to RabbitMQ 3.10 the list does not tell, and only one declared alone is
/// known to have no other.
std::vector<std::string> replicas_online(Queue const& stream)
{
    if (stream.online) {
        return *stream.online;
    }
    return stream.group_size == 1 && !stream.leader.empty() ? std::vector{stream.leader} : std::vector<std::string>{};
}

/// Consumers read a stream from a replica on the node that they are connected to, and a node in maintenance mode takes
/// none. Up to RabbitMQ 3.10 it does not say why.
std::optional<Finding> unreadable(Queue const& stream, Snapshot const& snapshot)
{
    auto const is_in = [&](std::string const& name, std::initializer_list<NodeState> states) {
        auto const node = std::ranges::find(snapshot.nodes, name, &Node::name);
        return node != snapshot.nodes.end() && std::ranges::contains(states, node->state);
    };
    auto const refuses = [&](auto const& name) { return is_in(name, {NodeState::draining, NodeState::unreachable}); };
    auto const drained = [&](auto const& name) { return is_in(name, {NodeState::draining}); };
    auto const replicas = replicas_online(stream);
    if (stream.type != "stream" || replicas.empty() || !std::ranges::all_of(replicas, refuses)) {
        return std::nullopt;
    }
    bool const all_drained = std::ranges::all_of(replicas, drained);
    return Finding{
        .code = "QUEUE-DOWN",
        .severity = Severity::critical,
        .object = queue_object(stream),
        .evidence = fmt::format("cannot be consumed from: all its replicas are on nodes {} ({})",
                                all_drained ? "in maintenance mode" : "that accept no client connections",
                                fmt::join(replicas, ", ")),
        .remedy = base::advice("{}: {}",
                               all_drained ? "end the maintenance mode" : "if the node is in maintenance mode, end it",
                               base::command("rmqha cluster revive {}", replicas.front())),
        .cause = "node " + replicas.front()};
}

std::optional<Finding> uncoordinated(Queue const& stream, Snapshot const& snapshot)
{
    auto const& coordinator = snapshot.stream_coordinator;
    if (stream.type != "stream" || coordinator.has_majority != false) {
        return std::nullopt;
    }
    auto lacking = coordinator.down;
    lacking.insert(coordinator.missing.begin(), coordinator.missing.end());
    return Finding{
        .code = "QUEUE-DOWN",
        .severity = Severity::critical,
        .object = queue_object(stream),
        .evidence =
            fmt::format("the stream coordinator has no majority: it does not run on {}", fmt::join(lacking, ", ")),
        .remedy = coordinator.down.empty()
                      ? restore_coordinator()
                      : base::advice("bring back {}{}", fmt::join(coordinator.down, ", "), if_lost_for_good(snapshot)),
        .cause = "node " + *lacking.begin()};
}

} // namespace

std::optional<Finding> unusable_stream(Queue const& stream, Snapshot const& snapshot)
{
    auto const finding = unreadable(stream, snapshot);
    return finding ? finding : uncoordinated(stream, snapshot);
}

void add_stream_findings(Queue const& stream, Snapshot const& snapshot, std::vector<Finding>& out)
{
    bool const alone = stream.type == "stream" && stream.members.size() == 1;
    if (!alone || stream.group_size == 1 || !snapshot.running.contains(stream.members.front())) {
        return; // as declared, or down, which is a finding of its own
    }
    auto const& node = stream.members.front();
    auto const nodes = std::max(snapshot.members ? snapshot.members->size() : 0, snapshot.nodes.size());
    if (nodes < 2) {
        return; // there is nowhere to put another
    }
    out.push_back({.code = k_stream_one_replica,
                   .severity = Severity::warning,
                   .object = queue_object(stream),
                   .evidence = fmt::format("its only replica is on {}, in a cluster of {} nodes", node, nodes),
                   .remedy = flow::queue_command("rmqha queue repair", {stream.vhost, stream.name}),
                   .cause = k_stream_one_replica,
                   .value = 1,
                   .limit = 2,
                   .unit = "replicas"});
}

void add_coordinator_findings(Snapshot const& snapshot, std::vector<Finding>& out)
{
    for (auto const& node : snapshot.stream_coordinator.missing) {
        out.push_back({.code = k_coordinator_missing,
                       .severity = Severity::warning,
                       .object = Object::of_node(node),
                       .evidence = "runs no member of the stream coordinator, so streams survive fewer node failures",
                       .remedy = restore_coordinator(),
                       .cause = "node " + node});
    }
}

} // namespace rmqha::health
