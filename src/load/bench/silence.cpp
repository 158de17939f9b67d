#include "bench/silence.hpp"

#include <algorithm>

namespace rmqha::bench {

void Silence::wait_since(base::TimePoint due) noexcept
{
    m_waiting_since = std::min(m_waiting_since, due);
}

void Silence::end(base::TimePoint now, base::TimePoint due)
{
    auto const began = std::max(m_last, std::min(due, m_waiting_since));
    auto const length = now - began;
    m_last = now;
    m_waiting_since = base::k_never;
    m_longest = std::max(m_longest, now - std::max(began, m_measured));
    if (length >= k_noted) {
        m_gaps.push_back({.began = began, .length = length});
    }
}

void Silence::finish(base::TimePoint now)
{
    if (m_waiting_since != base::k_never) {
        end(now, m_waiting_since);
    }
}

} // namespace rmqha::bench
