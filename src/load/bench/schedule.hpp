#pragma once

#include "base/clock.hpp"

#include <cstdint>

namespace rmqha::bench {

/// Messages a second: `to` of them, after a ramp that begins at `from`. `to` 0: as fast as it goes.
struct Rate {
    double from = 0;
    double to = 0;
    base::Duration ramp{}; ///< 0: `to` at once

    bool limited() const noexcept { return to > 0; }
    /// The rate that is asked for after so long.
    double after(base::Duration time) const noexcept;
    /// What each of so many gets who share it.
    Rate share(std::size_t of) const noexcept;
};

/// When each message is due, whatever became of those before it: latency counts from then, so that a broker that stalls
/// cannot hide it by holding up who measures.
class Schedule {
public:
    Schedule() = default;
    Schedule(Rate const& rate, base::TimePoint begin);

    bool limited() const noexcept { return m_rate.limited(); }
    /// Of the message after `before` others; the beginning of the schedule when the rate has no limit.
    base::TimePoint due(std::uint64_t before) const noexcept;

private:
    Rate m_rate;
    base::TimePoint m_begin;
    double m_slope = 0;   ///< messages a second, more each second of the ramp
    double m_in_ramp = 0; ///< messages due within it
};

} // namespace rmqha::bench
