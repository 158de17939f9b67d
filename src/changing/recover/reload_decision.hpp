#pragma once

#include "recover/decision.hpp"

// What a restart mends on a node that serves. Both functions are pure, and go by Facts::census.
namespace rmqha::recover {

/// For a vhost that is down.
std::optional<Decision> step_for_vhosts(Facts const& facts, Wanted const& wanted, Tried const& tried);

/// For classic queues that are down, and for a stale report of a partition. The other queues must have their replicas,
/// so that the cluster can spare a node.
std::optional<Decision> step_for_leftovers(Facts const& facts, Wanted const& wanted, Tried const& tried);

} // namespace rmqha::recover
