#pragma once

#include "base/clock.hpp"

#include <algorithm>

namespace rmqha::base {

struct Polling {
    Clock& clock;
    Stop const& stop;
    TimePoint deadline;
    Duration interval;
};

/// Tests `condition` at once, after each interval, and at the deadline. Returns whether it became true. Throws
/// Interrupted.
template <typename Condition>
bool poll_until(Polling const& polling, Condition const& condition)
{
    while (!condition()) {
        auto const now = polling.clock.now();
        if (now >= polling.deadline) {
            return false;
        }
        polling.clock.sleep_until(std::min(now + polling.interval, polling.deadline), polling.stop);
    }
    return true;
}

} // namespace rmqha::base
