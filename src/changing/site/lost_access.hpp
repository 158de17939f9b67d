#pragma once

#include "site/pair.hpp"

#include <string>
#include <vector>

// What changed at the lost site after the standby's last update is undone by the disaster. Only that site can tell, and
// only until it is fenced. Both functions throw Error.
namespace rmqha::site {

/// Compares the users and permissions of the lost site with the active one's, and stores the result there. Does nothing
/// the second time.
void note_lost_access(Pair& pair);

/// The differences, in words.
std::vector<std::string> read_lost_access(Pair& pair);

} // namespace rmqha::site
