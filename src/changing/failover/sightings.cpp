#include "failover/sightings.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/json.hpp"
#include "base/units.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::failover {
namespace {

using Json = nlohmann::ordered_json;
using Time = std::chrono::system_clock::time_point;

constexpr int k_version = 1;
constexpr auto k_forgotten_after = std::chrono::hours(24 * 30);
constexpr auto k_slowest = std::chrono::hours(1); // look: what is further behind is a clock set back

struct Damaged {};

Time time_of(Json const& json, char const* key)
{
    auto const time = base::parse_time(json.at(key).get<std::string>());
    if (!time) {
        throw Damaged{};
    }
    return *time;
}

health::Condition condition_in(Json const& json, char const* key)
{
    auto const condition = health::condition_of(json.at(key).get<std::string>());
    if (!condition) {
        throw Damaged{};
    }
    return *condition;
}

Sighting sighting_of(Json const& json)
{
    Sighting sighting{
        .condition = condition_in(json, "state"), .since = time_of(json, "since"), .seen = time_of(json, "seen")};
    if (json.contains("otherwise")) {
        sighting.otherwise = time_of(json, "otherwise");
        sighting.before = condition_in(json, "before");
    }
    if (json.contains("name")) {
        sighting.name = json.at("name").get<std::string>();
    }
    return sighting;
}

/// What the file holds: no finer than milliseconds.
Time in_ms(Time time)
{
    return std::chrono::time_point_cast<std::chrono::milliseconds>(time);
}

} // namespace

std::string key_of(health::Node const& node)
{
    return node.address.empty() ? node.name : node.address;
}

SeenUp seen_up(base::History const& history)
{
    SeenUp up;
    history.read([&](std::string_view line) {
        bool const may_be = line.find(R"("to":"up")") != line.npos || line.find(R"("to":"running")") != line.npos;
        auto const event = may_be ? base::parsed_json<Json>(line) : Json();
        if (event.is_object() && event.contains("node") && event.contains("time")) {
            auto const time = base::parse_time(event.at("time").get<std::string>());
            auto& last = up[event.at("node").get<std::string>()];
            last = std::max(last, time.value_or(last));
        }
    });
    return up;
}

void add_look(Sightings& sightings, std::vector<health::Detected> const& nodes, Time taken, SeenUp const& up)
{
    taken = in_ms(taken);
    if (taken < sightings.updated - k_slowest) {
        sightings = {};
    } else if (taken < sightings.updated) {
        return;
    }
    sightings.updated = taken;
    for (health::Detected const& one : nodes) {
        auto const [found, fresh] = sightings.nodes.try_emplace(key_of(one.node));
        Sighting& sighting = found->second;
        auto const name = one.node.name.empty() ? sighting.name : one.node.name;
        auto const was_up = up.find(name.empty() ? one.node.address : name);
        if (fresh) {
            sighting = {.condition = one.condition, .since = taken, .seen = taken};
        } else if (sighting.condition != one.condition) {
            sighting = {.condition = one.condition,
                        .since = taken,
                        .otherwise = sighting.seen,
                        .before = sighting.condition,
                        .seen = taken};
        } else if (failed(one.condition) && was_up != up.end() && was_up->second > sighting.seen) {
            sighting = {.condition = one.condition, .since = taken, .otherwise = in_ms(was_up->second), .seen = taken};
        }
        sighting.seen = taken;
        sighting.name = name;
    }
    std::erase_if(sightings.nodes, [&](auto const& entry) { return entry.second.seen < taken - k_forgotten_after; });
}

std::optional<Time> since(health::Detected const& node, Sightings const& sightings, Time taken)
{
    auto const found = sightings.nodes.find(key_of(node.node));
    bool const seen = found != sightings.nodes.end() && found->second.condition == node.condition;
    if (!node.node.uptime) {
        return seen ? std::optional(found->second.since) : std::nullopt;
    }
    auto const started = taken - *node.node.uptime;
    if (node.condition == health::Condition::running) {
        return seen && found->second.otherwise ? std::max(started, found->second.since) : started;
    }
    return seen ? std::optional(std::max(started, found->second.since)) : std::nullopt;
}

std::vector<Event> changes_in(Sightings const& sightings, std::vector<health::Detected> const& nodes, Time taken)
{
    std::vector<Event> changes;
    for (health::Detected const& one : nodes) {
        auto const found = sightings.nodes.find(key_of(one.node));
        if (found != sightings.nodes.end() && found->second.otherwise && found->second.since == in_ms(taken)) {
            changes.push_back({.at = taken,
                               .kind = "seen",
                               .node = found->second.name.empty() ? one.node.label() : found->second.name,
                               .from = std::string(to_string(found->second.before)),
                               .to = std::string(to_string(one.condition)),
                               .why = one.why,
                               .since = taken});
        }
    }
    return changes;
}

std::optional<Sightings> parse_sightings(std::string const& text)
{
    try {
        auto const json = base::parsed_json<Json>(text);
        if (json.at("version").get<int>() != k_version) {
            return std::nullopt;
        }
        Sightings sightings;
        sightings.updated = time_of(json, "updated");
        for (auto const& [key, one] : json.at("nodes").items()) {
            sightings.nodes[key] = sighting_of(one);
        }
        return sightings;
    } catch (nlohmann::json::exception const&) {
        return std::nullopt;
    } catch (Damaged const&) {
        return std::nullopt;
    }
}

std::string to_text(Sightings const& sightings)
{
    Json nodes = Json::object();
    for (auto const& [key, sighting] : sightings.nodes) {
        Json one{{"state", to_string(sighting.condition)},
                 {"since", base::format_time(sighting.since)},
                 {"seen", base::format_time(sighting.seen)}};
        if (sighting.otherwise) {
            one["otherwise"] = base::format_time(*sighting.otherwise);
            one["before"] = to_string(sighting.before);
        }
        if (!sighting.name.empty()) {
            one["name"] = sighting.name;
        }
        nodes[key] = one;
    }
    Json const json{{"version", k_version}, {"updated", base::format_time(sightings.updated)}, {"nodes", nodes}};
    return base::json_text(json, 2) + "\n";
}

std::filesystem::path SightingsFile::path_for(std::vector<config::Node> const& nodes)
{
    return base::state_home() / "failover" / ("seen-" + config::file_name(nodes));
}

Sightings SightingsFile::add(std::vector<health::Detected> const& nodes, Time taken, base::TimePoint deadline,
                             SeenUp const& up)
{
    Sightings sightings;
    try {
        base::FileLock const lock(m_path.string() + ".lock", deadline);
        auto const text = base::read_file(m_path);
        auto known = text ? parse_sightings(*text) : Sightings{};
        if (!known) {
            m_notes.push_back(fmt::format("{} is damaged: the results of earlier checks are lost", m_path.string()));
        }
        sightings = known.value_or(Sightings{});
        add_look(sightings, nodes, taken, up);
        base::rewrite_file(m_path, to_text(sightings));
    } catch (base::Error const& error) {
        m_notes.push_back(fmt::format("cannot remember since when nodes are in their state: {}", error.what()));
        add_look(sightings, nodes, taken);
    }
    return sightings;
}

} // namespace rmqha::failover
