#pragma once

#include "health/detection.hpp"
#include "health/findings.hpp"

namespace rmqha::orchestrator {
struct Facts;
}

// What the orchestrator has to do with nodes that are down. All of it is pure.
namespace rmqha::health {

/// Whether it is worth asking.
bool lacks_a_node(Snapshot const& snapshot);

/// A node is down if another one has taken its container, although its address answers.
void mark_replaced_nodes(Snapshot& snapshot, orchestrator::Facts const& facts);

/// Gives each node that is down the obstacle that keeps it so and its remedy, or says that this is not known.
void explain(std::vector<Finding>& findings, orchestrator::Facts const& facts, base::Reach const& reach);
void explain(Detection& detection, orchestrator::Facts const& facts, base::Reach const& reach);

} // namespace rmqha::health
