#pragma once

#include "setup/plan.hpp"
#include "topology/difference.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::setup {

struct ClusterState;

/// What a plan does to messages.
struct Consequences {
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> objections{}; ///< those of them that nobody asked for, and that need --accept
    /// Vhosts whose policies must wait for the new exchanges, queues and bindings: they act on existing messages at
    /// once, and may send them there.
    std::set<std::string> late_policies{};
};

/// Compares each vhost as it is with the states that it passes and with its last one. The objections are those of
/// topology::objections_among(). Pure; nearly linear in the size of the vhosts that change.
Consequences consequences_of(
    Plan const& plan, std::vector<policy::Change> const& policies, ClusterState const& actual,
    policy::Checkpoint const& checkpoint = [] {});

/// Adds how the queues of a backup, each with its type, would treat messages differently once it is translated for
/// another version. All of it is an objection, except what that version does to every quorum queue. Pure.
void add_translation(Consequences& consequences, ClusterState const& backup, ClusterState const& restored);

} // namespace rmqha::setup
