#include "recover/classification.hpp"

#include <algorithm>
#include <functional>

namespace rmqha::recover {
namespace {

Process process_of(Node const& node)
{
    if (node.process == runner::ProcessState::paused) {
        return Process::paused;
    }
    if (node.serves) {
        return Process::serving;
    }
    if (node.crash_loop) {
        return Process::crash_loop;
    }
    if (node.process == runner::ProcessState::stopped) {
        return Process::stopped;
    }
    return node.life.state == Life::State::stopped ? Process::app_stopped : Process::starting;
}

Data data_of(Facts const& facts, Node const& node)
{
    auto const* const pod = facts.orchestrator.member(node.name);
    if (!node.serves && pod != nullptr && !pod->claim.empty() && !pod->claim_age) {
        return Data::none;
    }
    if (node.process == runner::ProcessState::stopped && !node.has_data && node.members.empty()) {
        return node.no_database.empty() ? Data::none : Data::unknown;
    }
    if (!node.serves && node.life.began_empty && node.members.size() <= 1) {
        return Data::fresh;
    }
    if (!node.gave_up.empty()) {
        return Data::clustered;
    }
    if (std::ranges::any_of(facts.nodes, [&](Node const& other) { return began_after(node, other); })) {
        return Data::foreign;
    }
    return node.members.size() == 1 ? Data::standalone : Data::clustered;
}

Membership membership_of(Facts const& facts, Node const& node)
{
    auto const peers = peers_of(facts, node);
    if (peers.empty()) {
        return Membership::unknown;
    }
    auto const& peer = *peers.front();
    if (contains(peer.members, node.name)) {
        return Membership::counted;
    }
    return peer.members.size() > 1 || !peer.gave_up.empty() ? Membership::removed : Membership::disputed;
}

} // namespace

Classification classify(Facts const& facts, Node const& node)
{
    bool const is_reached = node.unreached.empty();
    return {.host = is_reached ? Host::reachable : Host::unreachable,
            .process = is_reached ? process_of(node) : Process::unknown,
            .data = is_reached ? data_of(facts, node) : Data::unknown,
            .membership = membership_of(facts, node)};
}

std::vector<Node const*> peers_of(Facts const& facts, Node const& node)
{
    auto peers = facts.serving(node.name);
    std::ranges::stable_sort(peers, std::greater(),
                             [](Node const* peer) { return std::pair(peer->members.size(), peer->gave_up.size()); });
    return peers;
}

bool began_after(Node const& node, Node const& origin)
{
    if (!node.cluster_id || !origin.cluster_id || node.cluster_id == origin.cluster_id) {
        return false;
    }
    bool const is_counted = contains(origin.members, node.name);
    if (is_counted != contains(node.members, origin.name) && !node.members.empty() && !origin.members.empty()) {
        return is_counted; // only the old cluster knows the other's nodes
    }
    return node.data_age && origin.data_age > *node.data_age + k_same_age;
}

} // namespace rmqha::recover
