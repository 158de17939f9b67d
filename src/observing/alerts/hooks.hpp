#pragma once

#include "session/session.hpp"

#include "health/report.hpp"

#include <vector>

namespace rmqha::alerts {

/// Runs the command of every notice, which it reads from its standard input; eight at a time. Leaves in `untold` those
/// whose command failed, or did not end by the deadline, and returns an UNKNOWN finding about rmqha itself for each
/// such command. Throws Interrupted.
std::vector<health::Finding> run_hooks(session::Session& session, std::vector<health::Notice>& untold,
                                       base::TimePoint deadline);

} // namespace rmqha::alerts
