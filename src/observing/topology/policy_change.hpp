#pragma once

#include "policy/plan.hpp"
#include "topology/difference.hpp"

#include <vector>

namespace rmqha::topology {

/// What changes of policies do to the messages of one vhost.
struct PolicyEffects {
    /// Between the policies as they are and as they end up; then those that only last while they are being applied.
    std::vector<Difference> differences{};
    /// The limits that would discard more than before in any of these states. Nothing is counted yet: see
    /// count_losses().
    std::vector<policy::Loss> limits{};
};

/// The changes are made one by one, in this order; those of other vhosts are ignored. Pure.
PolicyEffects effects_of(
    Topology const& topology, std::vector<policy::Change> changes, policy::Checkpoint const& checkpoint = [] {});

/// The federated exchanges whose policy is another, or differs, after these changes: the broker restarts their links.
/// Pure.
std::set<std::string> relinked_exchanges(Topology const& topology, std::vector<policy::Change> const& changes);

/// Only the limits, for the queues that a plan changes, in all its vhosts. `policies` are those before it. Pure.
std::vector<policy::Loss> limits_of(policy::Plan const& plan, std::vector<management::Policy> const& policies,
                                    std::string const& version);

/// Tests whether one of the changes gives a difference's queue a policy with the difference's key. Pure.
std::function<bool(Difference const&)> stated_by(std::vector<policy::Change> const& changes);

} // namespace rmqha::topology
