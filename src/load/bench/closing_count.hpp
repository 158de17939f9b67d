#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace rmqha::bench {

/// What a queue holds after a load's consumers have left it. Nothing: not known.
struct QueueContents {
    std::optional<std::uint64_t> ready{};
    std::optional<std::uint64_t> total{}; ///< exact, with the messages that are unacknowledged or delayed
};

/// Where the messages are that were published and never received.
struct ClosingCount {
    std::uint64_t left = 0;    ///< in the queue
    std::uint64_t held = 0;    ///< of those, not ready: the broker still waits for a consumer to acknowledge them
    std::uint64_t lost = 0;    ///< the queue was seen not to hold them
    std::uint64_t unknown = 0; ///< the queue could not be counted

    bool operator==(ClosingCount const&) const = default;
};

/// The one rule for `failover drill`, `bench run` and `bench stress`. Pure.
inline ClosingCount closing_count(std::uint64_t missing, QueueContents const& queue)
{
    auto const ready = std::min(missing, queue.ready.value_or(0));
    if (!queue.total) {
        return {.left = ready, .unknown = missing - ready};
    }
    auto const left = std::max(ready, std::min(missing, *queue.total));
    return {.left = left, .held = left - ready, .lost = missing - left};
}

} // namespace rmqha::bench
