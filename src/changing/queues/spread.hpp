#pragma once

#include "queues/repair.hpp"

#include <string>
#include <vector>

namespace rmqha::queues {

/// A running node that has no member yet, or empty. With zones it is in a zone with the fewest `members`, and has the
/// least load; without, it is the first by name. Pure.
std::string node_for_new_member(std::vector<std::string> const& members, RepairWorld const& world);

/// Appends the steps that move `repair.members` out of a zone on which their majority depends, each added before one is
/// removed, and notes the zones on which it still depends. Moves nothing unless all members are online. Pure.
void spread_members(health::Queue const& queue, RepairWorld const& world, Repair& repair);

} // namespace rmqha::queues
