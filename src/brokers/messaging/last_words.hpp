#pragma once

#include "base/clock.hpp"

#include <algorithm>

namespace rmqha::messaging {

/// Until when what is left to say in the end may take: `time`, but past the deadline hardly any.
inline base::TimePoint last_words_by(base::TimePoint now, base::milliseconds time, base::TimePoint deadline)
{
    constexpr base::milliseconds k_least{500};
    return std::max(now + k_least, std::min(now + time, deadline));
}

} // namespace rmqha::messaging
