#pragma once

#include <cstdint>
#include <deque>
#include <unordered_map>

namespace rmqha::bench {

/// Which numbers came, of messages that come nearly in order: needs little more than 50 bytes for 64 of them of which
/// one is missing for long.
class NumberSet {
public:
    /// False when it was there already.
    bool insert(std::uint64_t number)
    {
        if (number < m_first || number - m_first >= k_word) {
            return insert_elsewhere(number);
        }
        auto const bit = std::uint64_t{1} << (number - m_first);
        if ((m_word & bit) != 0) {
            return false;
        }
        m_word |= bit;
        ++m_size;
        if (m_word == ~std::uint64_t{0}) {
            advance();
        }
        return true;
    }

    bool contains(std::uint64_t number) const noexcept;
    std::uint64_t size() const noexcept { return m_size; }

private:
    static constexpr std::uint64_t k_word = 64; ///< bits

    bool insert_elsewhere(std::uint64_t number);
    bool insert_late(std::uint64_t number);
    void advance();

    std::uint64_t m_first = 0;                                ///< all below are there, but for the holes
    std::uint64_t m_word = 0;                                 ///< the next 64
    std::deque<std::uint64_t> m_later;                        ///< and those behind
    std::unordered_map<std::uint64_t, std::uint64_t> m_holes; ///< words with something missing, by their first number
    std::uint64_t m_size = 0;
};

} // namespace rmqha::bench
