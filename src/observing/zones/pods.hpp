#pragma once

#include "runner/runner.hpp"
#include "zones/layout.hpp"

namespace rmqha::zones {

/// layout_of() with the zones that the nodes' pods are in now. Throws only Interrupted.
Layout layout_with_pods(health::Snapshot const& snapshot, runner::Runner& runner, base::TimePoint deadline,
                        base::Stop const& stop);

} // namespace rmqha::zones
