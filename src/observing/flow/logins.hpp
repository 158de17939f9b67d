#pragma once

#include "flow/collect.hpp"

namespace rmqha::flow {

/// Whether logins keep failing, as far as a single run can tell. A node counts them only since its start, so this takes
/// a second look, of up to three seconds: only while connections keep ending before they are open, and failed logins
/// are a fair share of those. Throws what `ask` throws.
bool examine_logins(Cluster const& cluster, Request const& request, Ask const& ask);

} // namespace rmqha::flow
