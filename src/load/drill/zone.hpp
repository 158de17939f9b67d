#pragma once

#include "zones/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::drill {

/// The nodes of a zone that a drill may break. Throws Error(data) if there is no such zone, and Error(no) if the zone
/// of a node is not known, or the other nodes are no majority.
std::vector<std::string> zone_to_break(zones::Layout const& layout, std::string const& zone);

} // namespace rmqha::drill
