#pragma once

#include "migration/in_place.hpp"

#include <string>

namespace rmqha::migration {

/// Declares a quorum queue in another vhost or cluster for a classic one, with its bindings and all exchanges that
/// route to it. What is there already stays. Changes nothing in `here`.
void prepare_beside(Site& here, Site& there, Replacement const& wanted, Note const& note);

/// The steps of a migration to another vhost or cluster, in words.
std::vector<std::string> steps_beside(std::string const& queue);

} // namespace rmqha::migration
