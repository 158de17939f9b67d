#include "procedure/patience.hpp"

namespace rmqha::procedure {

using namespace std::chrono_literals;

Patience::Verdict Patience::judge(Progress const& progress, base::TimePoint now)
{
    constexpr auto k_between_inquiries = 30s;
    if (!m_began) {
        m_began = m_inquired = now;
    }
    for (auto const& [name, value] : progress.counters) {
        if (auto const [highest, is_new] = m_highest.emplace(name, value); is_new || value > highest->second) {
            highest->second = value;
            m_progressed = now;
        }
    }
    if (now - m_progressed >= progress.patience) {
        return Verdict::over;
    }
    if (now - std::max(m_progressed, m_inquired) < k_between_inquiries) {
        return Verdict::wait;
    }
    m_inquired = now;
    return Verdict::inquire;
}

base::Duration Patience::pause(base::TimePoint now) const
{
    return now - m_began.value_or(now) < 10s ? 250ms : 1000ms;
}

} // namespace rmqha::procedure
