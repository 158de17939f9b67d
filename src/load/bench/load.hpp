#pragma once

#include "bench/consumer.hpp"
#include "bench/producer.hpp"
#include "bench/schedule.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::bench {

/// A load, ready to be run: whatever it takes is there, queues included.
struct Load {
    std::size_t producers = 1; ///< at most 65536
    std::size_t consumers = 1; ///< spread evenly over the queues
    std::vector<std::string> queues;
    std::size_t threads = 1;

    Publishing publishing;
    Consuming consuming;
    Rate rate;                          ///< of all producers together
    std::optional<std::uint64_t> count; ///< of messages in all; then there is no warm-up, and `duration` does not count
    base::Duration warm_up{};
    base::Duration duration = std::chrono::seconds(10); ///< after the warm-up
    base::Duration patience = std::chrono::seconds(10); ///< without a confirm or a delivery, after the end
    base::Duration drain = std::chrono::seconds(60);    ///< for consumers to read what is left, after the end
};

/// When what happens in a run; the same for all threads.
struct Times {
    base::TimePoint begin;    ///< of publishing
    base::TimePoint measured; ///< the end of the warm-up
    base::TimePoint end;      ///< of publishing, and of the measured time

    /// The interval a time belongs to: 0 before `measured`, then one for each second, and one for all after `end`.
    std::size_t interval_at(base::TimePoint time) const noexcept;
    base::TimePoint end_of(std::size_t interval) const noexcept;
    std::size_t last() const noexcept; ///< the interval after `end`
};

} // namespace rmqha::bench
