#include "logs/merge.hpp"

#include <algorithm>
#include <tuple>

namespace rmqha::logs {

Merge::Merge(std::vector<EventSource> sources) : m_sources(std::move(sources))
{
    for (std::size_t source = 0; source < m_sources.size(); ++source) {
        refill(source);
    }
}

std::optional<Event> Merge::next()
{
    if (m_heads.empty()) {
        return std::nullopt;
    }
    std::pop_heap(m_heads.begin(), m_heads.end(), later);
    auto head = std::move(m_heads.back());
    m_heads.pop_back();
    refill(head.source);
    return std::move(head.event);
}

bool Merge::later(Head const& left, Head const& right)
{
    return std::tie(left.event.time, left.source) > std::tie(right.event.time, right.source);
}

void Merge::refill(std::size_t source)
{
    if (auto event = m_sources[source]()) {
        m_heads.push_back({std::move(*event), source});
        std::push_heap(m_heads.begin(), m_heads.end(), later);
    }
}

} // namespace rmqha::logs
