#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace rmqha::bench {

/// How large bodies are: one size, several in turn, or any between two, equally likely.
struct BodySizes {
    std::vector<std::size_t> sizes{100}; ///< bytes, never empty; `random`: least and greatest
    bool random = false;

    std::size_t greatest() const noexcept;
};

/// One producer's sizes, one after the other; the same at every run.
class BodySizeSequence {
public:
    BodySizeSequence(BodySizes sizes, std::uint64_t seed);

    std::size_t next() noexcept
    {
        if (m_sizes.size() == 1) {
            return m_sizes.front();
        }
        if (!m_random) {
            m_at = m_at + 1 == m_sizes.size() ? 0 : m_at + 1;
            return m_sizes[m_at];
        }
        m_state ^= m_state << 13U; // xorshift64, Marsaglia 2003
        m_state ^= m_state >> 7U;
        m_state ^= m_state << 17U;
        return m_sizes.front() + m_state % (m_sizes.back() - m_sizes.front() + 1);
    }

private:
    std::vector<std::size_t> m_sizes;
    bool m_random;
    std::size_t m_at;
    std::uint64_t m_state;
};

} // namespace rmqha::bench
