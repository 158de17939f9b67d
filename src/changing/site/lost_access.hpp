#pragma once

#include "site/fence.hpp"
#include "site/pair.hpp"

#include <string>
#include <vector>

// A disaster undoes what changed at the lost site after the standby's last update. Only that site has those changes,
// and its fence erases the permissions among them. Both functions throw Error.
namespace rmqha::site {

/// Stores the permissions of the lost site there, before it is fenced. What an earlier call has stored stays.
void save_lost_permissions(Pair& pair, FenceScope const& scope);

/// Each user and permission that the lost site had otherwise than the active one, in words, with what to do about it.
std::vector<std::string> lost_access(Pair& pair);

} // namespace rmqha::site
