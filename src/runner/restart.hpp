#pragma once

#include "runner/runner.hpp"

namespace rmqha::runner {

/// Throws Error(no) if a node on a host would not come back as it is after a stop and a start; otherwise as
/// Runner::status().
void require_restartable(Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::runner
