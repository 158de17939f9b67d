#pragma once

#include "runner/runner.hpp"

namespace rmqha::runner {

/// Throws Error(no) if a node on a host would not come back as it is after a stop and a start; otherwise as
/// Runner::status(). Returns why it is not known which data it will start with; empty if that is known.
std::string require_restartable(Runner& runner, std::string const& node, base::TimePoint deadline,
                                base::Stop const& stop);

} // namespace rmqha::runner
