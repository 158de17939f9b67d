#pragma once

#include "health/snapshot.hpp"

#include <string>

namespace rmqha::health {

/// The node of the snapshot that a person means by `word`: its Erlang name ("rabbit@a"), its address as configured
/// ("a:5672"), or what comes before or behind the "@", or before the port, where only one node has it. Throws
/// Error(data) naming the nodes there are and the nearest, or those it could be. Pure.
Node const& named_node(Snapshot const& snapshot, std::string const& word);

/// Whether a person may mean by `word` the node that is called `label`, "rabbit@a" or "a:5672": as above. Pure.
bool may_mean(std::string const& word, std::string const& label);

} // namespace rmqha::health
