#include "bench/confirm_ring.hpp"

#include <algorithm>
#include <bit>

namespace rmqha::bench {

namespace {

/// Brokers confirm out of order, but not by much: with room for so many windows the oldest holds up nothing.
constexpr std::size_t k_windows = 4;

} // namespace

ConfirmRing::ConfirmRing(std::size_t window)
    : m_window(window), m_mask(std::bit_ceil(k_windows * window) - 1), m_due(m_mask + 1, k_done)
{
}

std::size_t ConfirmRing::free() const noexcept
{
    return std::min<std::size_t>(m_window - m_open, m_due.size() - (m_next - m_oldest));
}

} // namespace rmqha::bench
