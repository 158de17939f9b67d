#include "bench/body_sizes.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::bench {

std::size_t BodySizes::greatest() const noexcept
{
    return *std::ranges::max_element(sizes);
}

BodySizeSequence::BodySizeSequence(BodySizes sizes, std::uint64_t seed)
    : m_sizes(std::move(sizes.sizes)),
      m_random(sizes.random),
      m_at(m_sizes.size() - 1),
      m_state((seed + 1) * 0x9E3779B97F4A7C15U) // never 0, where xorshift stays
{
}

} // namespace rmqha::bench
