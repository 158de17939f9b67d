#pragma once

#include "base/connection_options.hpp"
#include "procedure/decision.hpp"

#include <map>
#include <string>
#include <vector>

// The default user "guest" can only log in on a node's own host, so its successor is created there.
namespace rmqha::membership {

/// The tags of each user.
using UserTags = std::map<std::string, std::vector<std::string>>;

/// Throws Error if the node does not list them, and Interrupted.
UserTags list_users(runner::Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop);

/// Whether nobody has taken over from "guest" yet: it exists, and no user but it and `admin` is an administrator. Pure.
bool lacks_administrator(UserTags const& users, std::string const& admin);

/// Commands that create `admin`, or finish an interrupted creation; they fail if the user exists with another password.
/// The password is only in their input. Pure. Throws Error(config) if the user exists with other tags.
std::vector<procedure::Command> administrator_commands(UserTags const& users, base::Credentials const& admin,
                                                       std::string const& node);

} // namespace rmqha::membership
