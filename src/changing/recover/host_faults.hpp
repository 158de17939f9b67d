#pragma once

#include "recover/decision.hpp"

// Faults of a host that keep a node from its intact data: files that belong to root, a read-only volume, and a new host
// name.
namespace rmqha::recover {

/// Adds Node::files_of_root, Node::read_only and Node::renaming, where the other facts give a reason to check. Throws
/// Interrupted.
void add_host_faults(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop);

/// The remedy for such a fault of this node. Pure.
std::optional<Stuck> stuck_at_host_fault(Node const& node);

} // namespace rmqha::recover
