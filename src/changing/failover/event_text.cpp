#include "failover/event_text.hpp"

#include "base/json.hpp"
#include "base/units.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::failover {

std::string words_of(Event const& event)
{
    auto const why = event.why.empty() ? "" : ": " + event.why;
    if (event.kind == "standing") {
        return fmt::format("{} is now {} (was {}){}", event.node, event.to, event.from, why);
    }
    if (event.kind == "acted") {
        return fmt::format("{}: {} -> {}", event.node, event.from, event.to);
    }
    if (event.kind == "leading") {
        return event.to == "active" ? "active: this controller takes action"
                                    : "passive: this controller takes no action" + why;
    }
    return event.to + why;
}

std::string event_line(Event const& event, std::string const& cluster)
{
    nlohmann::ordered_json json{
        {"schema_version", 1}, {"time", base::format_time(event.at)}, {"cluster", cluster}, {"event", event.kind}};
    auto const add = [&](char const* key, std::string const& text) {
        if (!text.empty()) {
            json[key] = text;
        }
    };
    add("node", event.node);
    add("from", event.from);
    add("to", event.to);
    add("reason", event.why);
    if (event.since != std::chrono::system_clock::time_point{}) {
        json["since"] = base::format_time(event.since);
    }
    return base::json_text(json);
}

} // namespace rmqha::failover
