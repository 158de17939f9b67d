#pragma once

#include "base/clock.hpp"

#include <string>

namespace rmqha::output {

class Console;

/// Says what a command is waiting for. On a terminal that is the progress line. In a log or a pipe it is a note once a
/// wait has lasted some seconds, and another when the reason has changed or a minute has passed. Not thread-safe.
class WaitReporter {
public:
    WaitReporter(Console& console, base::Clock const& clock);

    /// Call it at each poll.
    void waiting(std::string const& reason);
    /// Something else was reported, so the next wait is a new one.
    void reset();

private:
    Console& m_console;
    base::Clock const& m_clock;
    base::TimePoint m_last_line;
    std::string m_reason; ///< of the last note
};

} // namespace rmqha::output
