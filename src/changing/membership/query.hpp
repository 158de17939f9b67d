#pragma once

#include "procedure/procedure.hpp"

#include <string>
#include <vector>

namespace rmqha::membership {

/// The output of a command that changes nothing on the node. It has the time of one look for itself. If it does not end
/// in that time, it runs once more, unless the deadline has passed. Throws as runner::run_well() does.
std::string query(procedure::World const& world, std::string const& node, std::vector<std::string> const& argv);

} // namespace rmqha::membership
