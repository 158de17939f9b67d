#pragma once

#include "flow/behaviors.hpp"
#include "flow/collect.hpp"

/// Links that should be there, and of which the broker reports no state.
namespace rmqha::flow {

/// What a policy federates has a link to each upstream, if only one in error. Adds those that `facts` lack.
void add_missing_links(Facts& facts, Cluster const& cluster, Behaviors& behaviors);

/// An administrator is shown the definitions of all links, but their state only in vhosts with a permission. Takes the
/// others out, and returns that gap. Throws what `ask` throws.
std::optional<Gap> leave_out_hidden_links(Facts& facts, Cluster const& cluster, Ask const& ask);

} // namespace rmqha::flow
