#include "bench/number_set.hpp"

namespace rmqha::bench {

namespace {

/// What is missing while so many others came behind it hardly ever comes: 65,536 messages.
constexpr std::size_t k_most_later = 1024;

} // namespace

bool NumberSet::insert_elsewhere(std::uint64_t number)
{
    if (number < m_first) {
        return insert_late(number);
    }
    auto const at = number - m_first - k_word;
    if (at / k_word >= m_later.size()) {
        m_later.resize(at / k_word + 1);
    }
    auto& word = m_later[at / k_word];
    auto const bit = std::uint64_t{1} << (at % k_word);
    bool const fresh = (word & bit) == 0;
    word |= bit;
    m_size += fresh ? 1 : 0;
    advance();
    return fresh;
}

bool NumberSet::insert_late(std::uint64_t number)
{
    auto const hole = m_holes.find(number - number % k_word);
    auto const bit = std::uint64_t{1} << (number % k_word);
    if (hole == m_holes.end() || (hole->second & bit) != 0) {
        return false;
    }
    hole->second |= bit;
    ++m_size;
    if (hole->second == ~std::uint64_t{0}) {
        m_holes.erase(hole);
    }
    return true;
}

void NumberSet::advance()
{
    while (m_word == ~std::uint64_t{0} || m_later.size() > k_most_later) {
        if (m_word != ~std::uint64_t{0}) {
            m_holes.emplace(m_first, m_word);
        }
        m_first += k_word;
        m_word = 0;
        if (!m_later.empty()) {
            m_word = m_later.front();
            m_later.pop_front();
        }
    }
}

bool NumberSet::contains(std::uint64_t number) const noexcept
{
    if (number < m_first) {
        auto const hole = m_holes.find(number - number % k_word);
        return hole == m_holes.end() || (hole->second >> number % k_word & 1U) != 0;
    }
    auto const at = number - m_first;
    if (at < k_word) {
        return (m_word >> at & 1U) != 0;
    }
    auto const word = at / k_word - 1;
    return word < m_later.size() && (m_later[word] >> at % k_word & 1U) != 0;
}

} // namespace rmqha::bench
