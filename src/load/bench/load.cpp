#include "bench/load.hpp"

#include <algorithm>

namespace rmqha::bench {

namespace {

constexpr base::Duration k_interval = std::chrono::seconds(1);

} // namespace

std::size_t Times::interval_at(base::TimePoint time) const noexcept
{
    if (time < measured) {
        return 0;
    }
    return time >= end ? last() : 1 + static_cast<std::size_t>((time - measured) / k_interval);
}

base::TimePoint Times::end_of(std::size_t interval) const noexcept
{
    if (interval >= last()) {
        return base::k_never;
    }
    return std::min(measured + static_cast<std::int64_t>(interval) * k_interval, end);
}

std::size_t Times::last() const noexcept
{
    return 1 + static_cast<std::size_t>((end - measured + k_interval - base::Duration(1)) / k_interval);
}

} // namespace rmqha::bench
