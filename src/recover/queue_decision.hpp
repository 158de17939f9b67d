#pragma once

#include "recover/decision.hpp"

// Vhosts and classic queues that are down on a node that serves. A restart of that node loads them from its disk. Both
// functions are pure, and go by Facts::census.
namespace rmqha::recover {

std::optional<Decision> step_for_vhosts(Facts const& facts, Wanted const& wanted, Tried const& tried);

/// The other queues must have their replicas, so that the cluster can spare a node.
std::optional<Decision> step_for_classic_queues(Facts const& facts, Wanted const& wanted, Tried const& tried);

} // namespace rmqha::recover
