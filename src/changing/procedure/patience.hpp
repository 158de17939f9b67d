#pragma once

#include "procedure/decision.hpp"

namespace rmqha::procedure {

/// Follows the progress of the waits between two steps. Pure.
class Patience {
public:
    enum class Verdict { wait, inquire, over };

    Verdict judge(Progress const& progress, base::TimePoint now);
    /// Short at first, since most waits are.
    base::Duration pause(base::TimePoint now) const;

private:
    std::map<std::string, std::uint64_t> m_highest;
    std::optional<base::TimePoint> m_began;
    base::TimePoint m_progressed{};
    base::TimePoint m_inquired{};
};

} // namespace rmqha::procedure
