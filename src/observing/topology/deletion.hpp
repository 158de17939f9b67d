#pragma once

#include "topology/difference.hpp"

#include <string>
#include <vector>

namespace rmqha::topology {

/// What deleting these queues does to the messages that come later. A plugin's queue is unknown, and so is an exchange
/// of an unknown type that loses a binding. Deleting only takes routes away, so no state in between is worse than the
/// last. Pure.
std::vector<Difference> differences_by_deleting(Topology const& topology, std::vector<std::string> const& queues);

} // namespace rmqha::topology
