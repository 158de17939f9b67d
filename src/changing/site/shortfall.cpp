#include "site/shortfall.hpp"

#include <algorithm>
#include <numeric>

namespace rmqha::site {

void Shortfall::add(Sample const& sample)
{
    constexpr auto k_longest_delay = std::chrono::seconds(15); // a tick, a collection, and the API's cache
    m_recent.push_back(sample);
    while (m_recent.size() > 2 && m_recent[1].time + k_longest_delay <= sample.time) {
        m_recent.pop_front();
    }
    if (m_recent.front().time + k_longest_delay > sample.time) {
        return;
    }
    auto const entered = std::ranges::minmax(m_recent, {}, &Sample::entered);
    auto const copied = std::ranges::minmax(m_recent, {}, &Sample::copied);
    auto const tolerance = std::ranges::max(m_recent, {}, &Sample::tolerance).tolerance;
    auto const highest = entered.max.entered - copied.min.copied + tolerance;
    auto const lowest = entered.min.entered - copied.max.copied - tolerance;
    m_level = std::min(m_level.value_or(highest), highest);
    if (lowest > *m_level) {
        note(sample.time, static_cast<std::uint64_t>(lowest - *m_level));
        m_level = lowest;
    }
}

void Shortfall::interrupt()
{
    m_recent.clear();
    m_level.reset();
}

void Shortfall::note(base::TimePoint time, std::uint64_t messages)
{
    constexpr std::size_t k_most_entries = 256;
    if (m_found.size() == k_most_entries) { // the oldest count for longer
        m_found[1].second += m_found.front().second;
        m_found.pop_front();
    }
    m_found.emplace_back(time, messages);
}

void Shortfall::note_copied(std::uint64_t messages)
{
    for (auto& entry : m_found) {
        auto const copied = std::min(entry.second, messages);
        entry.second -= copied;
        messages -= copied;
    }
}

std::uint64_t Shortfall::unfinished(base::TimePoint finished_before)
{
    std::erase_if(m_found, [&](auto const& entry) { return entry.first < finished_before; });
    return std::accumulate(m_found.begin(), m_found.end(), std::uint64_t{0},
                           [](std::uint64_t sum, auto const& entry) { return sum + entry.second; });
}

} // namespace rmqha::site
