#include "recover/replacement.hpp"

#include "base/advice.hpp"
#include "recover/backup.hpp"
#include "recover/host_faults.hpp"
#include "recover/losses.hpp"
#include "recover/replica_decision.hpp"
#include "recover/sides_advice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using Words = std::vector<std::string>;

/// Why `node` must not begin anew: another member is down. The two may be the majority of a quorum queue, and the empty
/// node would vote for a leader that lacks what only they have confirmed. A member that has lost its data, too, has
/// nothing to wait for.
std::optional<Decision> waits_for_member(Facts const& facts, Node const& peer, Node const& node, std::string const& why)
{
    for (auto const& member : peer.members) {
        if (member != node.name && facts.missing({member}).empty() && !facts.node(member).files_of_root.empty()) {
            return stuck_at_host_fault(facts.node(member)); // it may run, but without its replicas
        }
        if (member == node.name || contains(peer.running, member) ||
            (facts.missing({member}).empty() && classify(facts, facts.node(member)).lacks_cluster_data())) {
            continue;
        }
        auto const before = contains(peer.gave_up, member)
                                ? fmt::format("{} was given up: do not start it. Stop", member)
                                : fmt::format("Start {} first. Otherwise, messages not yet replicated to {} are "
                                              "lost.\nIf it is lost for good, stop",
                                              member, peer.name);
        Stuck const stuck{node.name, fmt::format("{}, and {} is down", why, member),
                          base::advice("{}{} {}, and go on without both: {}", advice_to_save(facts, node), before,
                                       node.name,
                                       base::command("rmqha failover recover --lost {} {}", member, node.name))};
        bool const is_on_its_way =
            facts.missing({member}).empty() && facts.node(member).process == runner::ProcessState::running;
        return is_on_its_way ? wait_or_stuck(facts, stuck) : stuck;
    }
    return std::nullopt;
}

/// With Khepri, a cluster without a majority takes no new member.
std::optional<Decision> waits_for_majority(Node const& peer, Node const& node, std::string const& why)
{
    if (contains(peer.members, node.name) || !peer.uses_khepri() || 2 * peer.running.size() > peer.members.size()) {
        return std::nullopt;
    }
    auto down = peer.members;
    std::erase_if(down, [&](auto const& member) { return contains(peer.running, member); });
    return Stuck{
        node.name,
        fmt::format("{}, and without {} the cluster has no majority that it could join", why, fmt::join(down, " and ")),
        base::advice("Recover the members first: {}\nIf they are lost for good: {}",
                     base::command("rmqha failover recover --cluster"),
                     base::command("rmqha failover recover --lost {} {}", down, node.name))};
}

/// Why no running cluster can take the node as a new member.
std::optional<Decision> stuck_at_peers(Facts const& facts, Node const& node, std::string const& why)
{
    auto const peers = peers_of(facts, node);
    switch (classify(facts, node).membership) {
    case Membership::unknown:
        if (auto const missing = facts.missing(node.members); !missing.empty()) {
            return Stuck{node.name, why,
                         fmt::format("Name all nodes of its cluster (--node), and try again: {} is missing, and may "
                                     "have the data it needs.",
                                     missing)};
        }
        return Stuck{node.name, why,
                     fmt::format("No running node has the data it needs. Restore {} from a backup, and try again.",
                                 node.places.data)};
    case Membership::disputed: // those that do not serve may be what is left of the cluster
        if (std::ranges::any_of(facts.nodes, [&](Node const& other) {
                return other.name != node.name && !other.serves && !classify(facts, other).is_empty();
            })) {
            return Stuck{node.name, fmt::format("{}; {} runs as a separate cluster", why, peers.front()->name),
                         base::advice("If {} was reset, stop it, and recover the others first: {}\nIf {} should start "
                                      "empty and join {}, move {} away, and try again.",
                                      peers.front()->name, base::command("rmqha failover recover --cluster"), node.name,
                                      peers.front()->name, node.places.data)};
        }
        break;
    case Membership::counted:
    case Membership::removed:
        break;
    }
    return waits_for_member(facts, *peers.front(), node, why);
}

/// A pod is back at once when it is stopped, so nothing can be done to its data in between.
Stuck replace_pod_by_hand(Node const& node, std::string const& why)
{
    auto const lines = node.container ? node.container->discard_data : Words{};
    return {node.name, why,
            base::advice("Kubernetes cannot keep a pod stopped, so its data cannot be moved aside. Delete its "
                         "PersistentVolumeClaim and its pod, then run {}. Queues whose only replica is there are lost: "
                         "take a snapshot of the volume first if you need them.{}{}",
                         base::command("rmqha failover recover --cluster"), lines.empty() ? "" : "\n  ",
                         fmt::join(lines, "\n  "))};
}

/// The removal that comes before a pod gets an empty volume.
Step forget_pod(Node const& node, Node const& peer, std::string const& why)
{
    Step step{.code = "forget",
              .node = node.name,
              .reason = why,
              .loss = fmt::format("the data of {}, which then needs an empty volume", node.name),
              .commands = {}};
    if (node.serves) {
        step.commands.push_back({node.name, Words{"rabbitmqctl", "stop_app"}});
    }
    add_forget(step.commands, node, peer);
    return step;
}

std::string loss_by_joining(Node const& node)
{
    return fmt::format("the data of {} as a separate cluster: queues, messages, users, policies", node.name);
}

std::string loss_by_replacing(Facts const& facts, Node const& node)
{
    auto const state = classify(facts, node);
    if (state.is_empty()) {
        return state.membership == Membership::removed ? "" : loss_of_missing_data(node.name);
    }
    auto const lost = state.is_separate() ? loss_by_joining(node)
                      : state.membership == Membership::disputed
                          ? fmt::format("all data of {}: queues, messages, users, policies", node.name)
                          : fmt::format("what only {} has", node.name);
    return fmt::format("{} (its data is kept in {}.{})", lost, node.places.data, facts.stamp);
}

Step replace_step(Facts const& facts, Node const& node, Node const& peer, std::string const& why)
{
    std::vector<Command> commands{{node.name, runner::Act::stop}};
    bool const has_files = classify(facts, node).data != Data::none;
    if (has_files && contains(peer.members, node.name)) { // it is forgotten only if its data can be moved
        auto const& data = node.places.data;
        commands.push_back({node.name, Words{"test", "-d", data}});
        commands.push_back({node.name, Words{"test", "-w", data.substr(0, data.rfind('/') + 1)}});
    }
    add_forget(commands, node, peer);
    if (has_files) {
        commands.push_back(move_data_aside(node, facts.stamp));
    }
    if (node.needs_cookie_of(peer)) { // last: with it, the others' leaders would mix their data with the node's
        add_cookie(commands, node, peer.name, peer.cookie);
    }
    for (auto& command : commands) {
        command.offline = command.node == node.name && std::holds_alternative<Words>(command.what);
    }
    commands.push_back({node.name, runner::Act::start});
    return {.code = "replace",
            .node = node.name,
            .reason = why,
            .loss = loss_by_replacing(facts, node),
            .commands = std::move(commands)};
}

} // namespace

void add_forget(std::vector<Command>& commands, Node const& node, Node const& peer)
{
    if (contains(peer.members, node.name)) {
        commands.push_back({peer.name, Words{"rabbitmqctl", "forget_cluster_node", node.name}});
    }
}

Decision step_to_replace(Facts const& facts, Node const& node, Tried const& tried, std::string const& why)
{
    if (tried.contains("replace", node.name)) {
        return no_help(node, why);
    }
    if (auto const stuck = stuck_at_peers(facts, node, why)) {
        return *stuck;
    }
    auto const& peer = *peers_of(facts, node).front();
    if (node.places.platform != runner::Platform::kubernetes) {
        return replace_step(facts, node, peer, why);
    }
    return contains(peer.members, node.name) ? Decision{forget_pod(node, peer, why)} : replace_pod_by_hand(node, why);
}

Decision step_to_join(Facts const& facts, Node const& node, Node const& peer, Tried const& tried)
{
    if (tried.contains("join", node.name)) {
        return no_help(node, "not in a cluster");
    }
    bool const is_counted = contains(peer.members, node.name);
    std::string const why = is_counted && contains(node.members, peer.name)
                                ? "came back empty, and its metadata store differs from the cluster's"
                                : "runs as a separate cluster";
    if (auto const stuck =
            is_counted ? waits_for_member(facts, peer, node, why) : waits_for_majority(peer, node, why)) {
        return *stuck;
    }
    if (node.needs_cookie_of(peer) && node.places.platform != runner::Platform::kubernetes) {
        return tried.times("replace", node.name) > 1 // the first may have found no cookie to correct
                   ? Decision{no_help(node, "different Erlang cookie from " + peer.name)}
                   : replace_step(facts, node, peer, why + ", with another Erlang cookie");
    }
    Step step{.code = "join",
              .node = node.name,
              .reason = why,
              .loss = tried.emptied.contains(node.name) ? "" : loss_by_joining(node),
              .commands = {{node.name, Words{"rabbitmqctl", "stop_app"}}}};
    if (node.members.size() > 1 && !contains(node.members, peer.name)) { // its own peers keep their majority
        step.commands.push_back({node.name, Words{"rabbitmqctl", "reset"}});
    }
    add_forget(step.commands, node, peer);
    step.commands.push_back({node.name, Words{"rabbitmqctl", "join_cluster", peer.name}});
    step.commands.push_back({node.name, Words{"rabbitmqctl", "start_app"}});
    return step;
}

} // namespace rmqha::recover
