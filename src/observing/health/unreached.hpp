#pragma once

#include "base/error.hpp"
#include "health/checks.hpp"

#include <optional>
#include <vector>

namespace rmqha::health {

// What is told when there is no cluster to tell of.

/// Why there is not: nobody answered (unavailable), nobody in time (timeout), or nobody lets this user in (denied).
/// Nothing when somebody answered. Pure.
std::optional<base::Error> why_not_reached(Snapshot const& snapshot);

/// Throws it: the error that ends a command.
void fail_unless_reached(Snapshot const& snapshot);

/// A finding of that, which concerns all these checks: a fault of the service with this severity, says Nagios'
/// guideline; not_checked() if the login or the tunnel is the reason.
Finding unreached(base::Error const& error, Snapshot const& snapshot, Severity severity,
                  std::vector<Check> const& checks);

/// That there is nothing to tell for a reason of the check's own. Concerns all these checks.
Finding not_checked(base::Error const& error, std::vector<Check> const& checks);

} // namespace rmqha::health
