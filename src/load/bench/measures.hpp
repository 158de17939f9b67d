#pragma once

#include "bench/histogram.hpp"
#include "bench/result.hpp"

namespace rmqha::bench {

/// What the clients of one thread saw in one interval.
struct Measures {
    Counts counts;
    Histogram confirm;     ///< from when a message was due to its confirm
    Histogram consume;     ///< from when it was due to its delivery
    Histogram delay;       ///< from when it was due to its writing; only with a rate
    base::Duration busy{}; ///< in which the thread did not wait
    base::Duration cpu{};  ///< of the thread
    bool blocked = false;  ///< a publisher was under connection.blocked

    void merge(Measures const& other) noexcept;
};

} // namespace rmqha::bench
