#pragma once

#include "recover/decision.hpp"

// The two ways in which a node becomes a new member of its cluster, without its data. All of it is pure.
namespace rmqha::recover {

/// For a node whose data is gone or of no use, for this reason. Its data directory is kept.
Decision step_to_replace(Facts const& facts, Node const& node, Tried const& tried, std::string const& why);

/// For a node that serves in another cluster than `peer`.
Decision step_to_join(Facts const& facts, Node const& node, Node const& peer, Tried const& tried);

/// Adds the removal of a stopped node, if `peer` counts it. An empty node must not boot before that: Khepri's leader
/// draws it in, and it then unregisters the projections of the whole cluster. Before RabbitMQ 4.2.7, the other nodes
/// may then take their vhosts for deleted, and erase their classic queues.
void add_forget(std::vector<Command>& commands, Node const& node, Node const& peer);

} // namespace rmqha::recover
