#include "bench/openings.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::bench {

namespace {

/// From the first packet to the open channel. Names are looked up before that.
base::Duration time_of(amqp::Timings const& timings)
{
    base::Duration const none{};
    return timings.tcp.value_or(none) + timings.tls.value_or(none) + timings.login.value_or(none);
}

} // namespace

base::Duration interval_of(double rate) noexcept
{
    return std::chrono::duration_cast<base::Duration>(std::chrono::duration<double>(1 / rate));
}

Openings::Openings(client::Dial dial, double rate, base::Clock& clock)
    : m_dial(std::move(dial)),
      m_interval(rate > 0 ? interval_of(rate) : base::Duration{}),
      m_clock(clock),
      m_next(clock.now())
{
}

base::TimePoint Openings::next_turn()
{
    constexpr auto k_behind = std::chrono::milliseconds(100); // may be caught up with; more would be a storm
    std::lock_guard const lock(m_mutex);
    auto const turn = std::max(m_next, m_clock.now() - k_behind);
    m_next = turn + m_interval;
    return turn;
}

client::Attempt Openings::dial(config::Node const& node, base::TimePoint deadline, base::Stop const& stop)
{
    auto const patience = deadline - m_clock.now();
    if (m_interval > base::Duration::zero()) {
        m_clock.sleep_until(next_turn(), stop);
    }
    auto attempt = m_dial(node, m_clock.now() + patience, stop);
    std::lock_guard const lock(m_mutex);
    if (attempt.failure) {
        ++m_failures[{config::label(node), attempt.failure->what()}];
    } else {
        (m_again ? m_later_times : m_first_times).record(time_of(attempt.timings));
    }
    return attempt;
}

void Openings::begin_again()
{
    std::lock_guard const lock(m_mutex);
    m_again = true;
}

void Openings::tell(ConnectionsResult& result) const
{
    std::lock_guard const lock(m_mutex);
    result.first_times = m_first_times;
    result.later_times = m_later_times;
    result.failures = m_failures;
}

} // namespace rmqha::bench
