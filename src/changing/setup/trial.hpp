#pragma once

#include "session/management.hpp"
#include "setup/plan.hpp"
#include "setup/state.hpp"

#include <map>
#include <string>

namespace rmqha::setup {

/// Declares the new form of each queue and exchange that the plan replaces in a temporary vhost, where it disturbs
/// nothing; a tenant does so under a temporary name. Returns the broker's reason for each that it refuses. Throws what
/// session::Management throws.
std::map<Identity, std::string> try_replacements(session::Session& session, session::Management& api, Plan const& plan,
                                                 ClusterState const& state);

/// A tenant's permissions may let it delete a queue or exchange, but not restore the bindings. Returns the replacements
/// of the plan for which that is so, each with the reason. Changes nothing.
std::map<Identity, std::string> try_restoring(session::Session& session, session::Management& api, Plan const& plan,
                                              ClusterState const& state);

} // namespace rmqha::setup
