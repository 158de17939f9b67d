#pragma once

#include "session/management.hpp"
#include "setup/plan.hpp"

#include <map>
#include <string>

namespace rmqha::setup {

/// Declares the new form of each queue and exchange that the plan replaces in a temporary vhost, where it disturbs
/// nothing. Returns the broker's reason for each that it refuses. Throws what session::Management throws.
std::map<Identity, std::string> try_replacements(session::Session& session, session::Management& api, Plan const& plan,
                                                 std::string const& version);

} // namespace rmqha::setup
