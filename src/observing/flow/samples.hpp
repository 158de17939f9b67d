#pragma once

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <vector>

namespace rmqha::flow {

inline constexpr std::chrono::seconds k_sample_interval{5};

/// The counters and lengths of a queue at one moment. Signed, because only their differences matter.
struct Sample {
    std::int64_t published = 0; ///< without dead letters, and with what it has refused
    std::int64_t delivered = 0; ///< to be acknowledged, redeliveries included
    std::int64_t polled = 0;    ///< of those, by basic.get
    std::int64_t redelivered = 0;
    std::int64_t acknowledged = 0;
    std::int64_t auto_acknowledged = 0;
    std::int64_t messages = 0; ///< in all states
    std::int64_t unacknowledged = 0;

    std::int64_t consumed() const { return acknowledged + auto_acknowledged; }
};
using Samples = std::vector<Sample>; ///< the oldest first, k_sample_interval apart

/// Of a queue, as the management API reports it; empty if it has no samples of its length.
Samples samples_in(nlohmann::json const& queue);

/// Adds the samples of another queue, matching the newest ones.
void add_samples(Samples& sum, Samples const& more);

} // namespace rmqha::flow
