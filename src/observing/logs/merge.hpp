#pragma once

#include "logs/event.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace rmqha::logs {

/// Gives events one after the other; nothing at the end.
using EventSource = std::function<std::optional<Event>()>;

/// The events of several sources in the order of their times, those of the same time in the order of the sources. Each
/// source tells its own in order (what it tells late, after a clock was set back, comes late). Keeps one event of each.
class Merge {
public:
    explicit Merge(std::vector<EventSource> sources);

    std::optional<Event> next();

private:
    struct Head {
        Event event;
        std::size_t source = 0;
    };
    static bool later(Head const& left, Head const& right);
    void refill(std::size_t source);

    std::vector<EventSource> m_sources;
    std::vector<Head> m_heads; ///< a heap, the earliest first
};

} // namespace rmqha::logs
