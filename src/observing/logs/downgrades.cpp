#include "logs/downgrades.hpp"

#include "release/version.hpp"

namespace rmqha::logs {

std::optional<Event> Downgrades::see(Event const& event)
{
    if (event.kind == Kind::ready) {
        auto& node = m_nodes[event.node];
        node.served = node.starting;
    }
    if (event.kind != Kind::start) {
        return std::nullopt;
    }
    auto& node = m_nodes[event.node];
    node.starting = event.detail;
    auto const before = release::parse_version(node.served);
    auto const now = release::parse_version(node.starting);
    if (!before || !now || now->series >= before->series) {
        return std::nullopt;
    }
    return Event{event.time, event.time, Kind::downgraded, event.node, node.served, node.starting, std::nullopt};
}

} // namespace rmqha::logs
