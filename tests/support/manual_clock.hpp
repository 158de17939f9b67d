#pragma once

#include "base/clock.hpp"

#include <mutex>
#include <vector>

namespace rmqha::test {

/// Time that passes only when told to, or when somebody sleeps: sleeping takes no real time. It starts at the machine's
/// own steady time, so that deadlines made from it hold for real waits as well. Thread-safe.
class ManualClock final : public base::Clock {
public:
    /// With `after_others`, a sleep begins only when no other thread has work to do. Otherwise any amount of time could
    /// pass while such a thread waits for a core.
    explicit ManualClock(bool after_others = false) : m_after_others(after_others) {}

    base::TimePoint now() const override;
    std::chrono::system_clock::time_point wall() const override;
    void sleep_until(base::TimePoint until, base::Stop const& stop) override;

    void advance(base::Duration by);
    std::vector<base::Duration> pauses() const; ///< how long each sleep was, in order

private:
    bool const m_after_others;
    mutable std::mutex m_mutex;
    base::TimePoint const m_start = std::chrono::steady_clock::now();
    base::Duration m_passed{};
    std::vector<base::Duration> m_pauses;
};

} // namespace rmqha::test
