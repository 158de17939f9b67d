#include "logs/pattern.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <limits>

namespace rmqha::logs {
namespace {

constexpr std::size_t k_slots = 256; // a power of two, several times the number of starts
constexpr std::size_t k_blocks = 4096;

std::uint32_t key_of(std::string_view text) noexcept
{
    std::uint32_t key = 0;
    std::memcpy(&key, text.data(), sizeof(key));
    return key;
}

std::size_t slot_of(std::uint32_t key) noexcept
{
    return (key * 2654435761U) >> 24; // Knuth's multiplicative hash; its eight highest bits
}

/// The place of the two bytes that end at `end`, inclusive.
std::size_t block_at(char const* end) noexcept
{
    auto const first = static_cast<unsigned char>(end[-1]);
    auto const second = static_cast<unsigned char>(*end);
    return (first * 37U + second * 16U) % k_blocks;
}

} // namespace

Patterns::Patterns() : m_slots(k_slots)
{
    for (auto const& some :
         {cluster_patterns(), life_patterns(), resource_patterns(), queue_patterns(), client_patterns()}) {
        for (auto const& pattern : some) {
            (pattern.start.empty() ? m_words : m_starts).push_back(pattern);
        }
    }
    std::stable_sort(m_starts.begin(), m_starts.end(), [](Pattern const& left, Pattern const& right) {
        auto const key = key_of(left.start);
        auto const other = key_of(right.start);
        return key != other ? key < other : left.start.size() > right.start.size(); // the longest that fits
    });
    for (std::size_t i = 0; i < m_starts.size(); ++i) {
        auto const key = key_of(m_starts[i].start);
        auto at = slot_of(key);
        while (m_slots[at].key != 0 && m_slots[at].key != key) {
            at = (at + 1) % k_slots;
        }
        auto& slot = m_slots[at];
        slot.first = slot.count == 0 ? static_cast<std::uint16_t>(i) : slot.first;
        slot.key = key;
        ++slot.count;
    }
    m_shortest = std::numeric_limits<std::uint8_t>::max();
    for (auto const& word : m_words) {
        m_shortest = std::min(m_shortest, word.within.size());
    }
    // How far the search may go on when a block was seen: to where the block could be the end of a word's beginning.
    m_shift.assign(k_blocks, static_cast<std::uint8_t>(m_shortest - 1));
    for (auto const& word : m_words) {
        for (std::size_t end = 1; end < m_shortest; ++end) {
            auto& shift = m_shift[block_at(word.within.data() + end)];
            shift = std::min(shift, static_cast<std::uint8_t>(m_shortest - 1 - end));
        }
    }
}

Pattern const* Patterns::find_start(std::string_view line) const noexcept
{
    if (line.size() < sizeof(std::uint32_t)) {
        return nullptr;
    }
    auto const key = key_of(line);
    auto at = slot_of(key);
    while (m_slots[at].key != key) {
        if (m_slots[at].key == 0) {
            return nullptr;
        }
        at = (at + 1) % k_slots;
    }
    auto const& slot = m_slots[at];
    for (std::size_t i = slot.first; i < static_cast<std::size_t>(slot.first) + slot.count; ++i) {
        auto const& pattern = m_starts[i];
        if (line.starts_with(pattern.start) &&
            (pattern.within.empty() || line.find(pattern.within, pattern.start.size()) != std::string_view::npos)) {
            return &pattern;
        }
    }
    return nullptr;
}

Pattern const* Patterns::find_within(std::string_view line) const noexcept
{
    for (auto end = m_shortest - 1; end < line.size();) {
        auto const shift = m_shift[block_at(line.data() + end)];
        if (shift > 0) {
            end += shift;
            continue;
        }
        auto const from = line.substr(end + 1 - m_shortest);
        for (auto const& word : m_words) {
            if (from.starts_with(word.within)) {
                return &word;
            }
        }
        ++end;
    }
    return nullptr;
}

Patterns const& patterns()
{
    static Patterns const all;
    return all;
}

} // namespace rmqha::logs
