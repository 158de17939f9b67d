#pragma once

#include "base/clock.hpp"

#include <vector>

namespace rmqha::bench {

/// How long nothing came though something was due.
class Silence {
public:
    struct Gap {
        base::TimePoint began;
        base::Duration length{};
    };
    static constexpr auto k_noted = base::milliseconds(200); ///< shorter ones are a busy broker's everyday business

    /// Something due at `due` will not come, but is waited for: what comes next ends the gap that began then.
    void wait_since(base::TimePoint due) noexcept;
    /// Something came that was due at `due`.
    void end(base::TimePoint now, base::TimePoint due);

    /// It is over, and nothing will come: what is waited for makes a last gap.
    void finish(base::TimePoint now);

    /// longest() is about the time from then on.
    void count_from(base::TimePoint measured) noexcept { m_measured = measured; }

    base::TimePoint last() const noexcept { return m_last; } ///< when something came last
    base::Duration longest() const noexcept { return m_longest; }
    std::vector<Gap> const& gaps() const noexcept { return m_gaps; } ///< of k_noted or more, in their order

private:
    base::TimePoint m_last = base::TimePoint::min();
    base::TimePoint m_waiting_since = base::k_never;
    base::TimePoint m_measured = base::TimePoint::min();
    base::Duration m_longest{};
    std::vector<Gap> m_gaps;
};

} // namespace rmqha::bench
