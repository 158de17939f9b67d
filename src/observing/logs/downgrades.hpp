#pragma once

#include "logs/event.hpp"

#include <cstddef>
#include <map>
#include <optional>
#include <string>

namespace rmqha::logs {

/// Tracks the release that each node last served with, to notice when it starts an older series. RabbitMQ does not
/// log that: it fails later, with an unrelated error. Not thread-safe.
class Downgrades {
public:
    /// Takes the events of all nodes, in order. Returns a Kind::downgraded event for such a start.
    std::optional<Event> see(Event const& event);

private:
    struct Versions {
        std::string starting;
        std::string served;
    };
    std::map<std::size_t, Versions> m_nodes;
};

} // namespace rmqha::logs
