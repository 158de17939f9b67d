#pragma once

#include "migration/plan.hpp"
#include "migration/reach.hpp"

#include <string>
#include <vector>

namespace rmqha::migration {

/// The key of a note about a queue that was chosen, and that the target does not get.
inline constexpr auto k_left_behind = "left-behind";

// A migration to another vhost or cluster. All of it is pure.

/// What the target lacks of these queues and of all that they reach. What it has already stays as it is.
Declarations declarations_of(topology::Topology const& target, std::vector<Successor> const& queues,
                             Reach const& reach);

/// The target with them.
topology::Topology with(topology::Topology target, Declarations const& declarations);

/// How messages would be treated differently in the target `models.after`, for the queues and for all that they reach.
std::vector<topology::Difference> differences_beside(std::vector<Successor> const& queues, Reach const& reach,
                                                     Facts const& facts, Models const& models);

/// Why the queue of this name that the target has already cannot take the place of a classic one; nothing when it can.
std::optional<Reason> target_objection(topology::Queue const& existing, topology::Arguments const& added);

/// The steps of a migration to another vhost or cluster, in words.
std::vector<std::string> steps_beside(std::string const& queue);

} // namespace rmqha::migration
