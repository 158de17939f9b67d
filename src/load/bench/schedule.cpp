#include "bench/schedule.hpp"

#include <algorithm>
#include <cmath>

namespace rmqha::bench {

namespace {

using Seconds = std::chrono::duration<double>;

} // namespace

double Rate::after(base::Duration time) const noexcept
{
    return time >= ramp ? to : from + (to - from) * (Seconds(time) / Seconds(ramp));
}

Rate Rate::share(std::size_t of) const noexcept
{
    auto const parts = static_cast<double>(std::max<std::size_t>(of, 1));
    return {.from = from / parts, .to = to / parts, .ramp = ramp};
}

Schedule::Schedule(Rate const& rate, base::TimePoint begin) : m_rate(rate), m_begin(begin)
{
    if (rate.limited() && rate.ramp > base::Duration::zero()) {
        auto const ramp = Seconds(rate.ramp).count();
        m_slope = (rate.to - rate.from) / ramp;
        m_in_ramp = (rate.from + rate.to) / 2 * ramp;
    }
}

base::TimePoint Schedule::due(std::uint64_t before) const noexcept
{
    if (!m_rate.limited() || before == 0) {
        return m_begin;
    }
    auto const count = static_cast<double>(before);
    double seconds = 0;
    if (count >= m_in_ramp) {
        seconds = Seconds(m_rate.ramp).count() + (count - m_in_ramp) / m_rate.to;
    } else { // count = from * t + slope / 2 * t^2, solved for t in the form that loses no digits
        seconds = 2 * count / (m_rate.from + std::sqrt(m_rate.from * m_rate.from + 2 * m_slope * count));
    }
    return m_begin + std::chrono::round<base::Duration>(Seconds(seconds));
}

} // namespace rmqha::bench
