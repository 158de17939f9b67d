#pragma once

#include "base/clock.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace rmqha::site {

/// Counts the messages that enter a queue without a copy, from a figure of the queue that must not grow faster than a
/// figure of its copies. Either may be reported late, so only a gap that lasts is counted. Pure; bounded in memory.
class Shortfall {
public:
    struct Sample {
        base::TimePoint time{};
        std::int64_t entered = 0;
        std::int64_t copied = 0;
        std::int64_t tolerance = 0; ///< by which their difference may be wrong
    };

    void add(Sample const& sample);
    /// Call it when a figure is missing, or may have been reset.
    void interrupt();
    /// Adds messages that were counted elsewhere.
    void note(base::TimePoint time, std::uint64_t messages);
    /// So many have got a copy after all, the oldest first.
    void note_copied(std::uint64_t messages);

    /// Forgets those that the queue has finished with, and returns the rest.
    std::uint64_t unfinished(base::TimePoint finished_before);

private:
    std::deque<Sample> m_recent;
    std::optional<std::int64_t> m_level; ///< of entered - copied, as far as it is accounted for
    std::deque<std::pair<base::TimePoint, std::uint64_t>> m_found;
};

} // namespace rmqha::site
