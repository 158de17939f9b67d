#include "base/json.hpp"
#include "health/check_state.hpp"
#include "health/finding_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <limits>

namespace rmqha::health {
namespace {

using Json = nlohmann::ordered_json;
using Time = std::chrono::system_clock::time_point;

constexpr int k_version = 1;
constexpr int k_most_stored_runs = std::numeric_limits<int>::max() - 1;
constexpr std::int64_t k_latest_ms = 4'102'444'800'000; // the year 2100: in range of a clock that counts nanoseconds
constexpr auto k_forgotten_after = std::chrono::hours(24 * 30);

std::int64_t to_ms(Time time)
{
    return std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

struct Damaged {};

/// A number as it is in the file, which anybody may have edited, brought to where nothing overflows.
std::int64_t number(Json const& json, char const* key, std::int64_t most)
{
    auto const& value = json.at(key);
    if (!value.is_number_integer()) {
        throw Damaged{};
    }
    return std::clamp<std::int64_t>(value.get<std::int64_t>(), 0, most);
}

Time time_of(Json const& json, char const* key)
{
    return Time(std::chrono::milliseconds(number(json, key, k_latest_ms)));
}

int runs_of(Json const& json, char const* key)
{
    return static_cast<int>(number(json, key, k_most_stored_runs));
}

Severity severity_of(std::string const& text)
{
    for (auto const severity : {Severity::unknown, Severity::warning, Severity::critical}) {
        if (to_string(severity) == text) {
            return severity;
        }
    }
    return Severity::ok;
}

Object stored_object(Json const& problem)
{
    auto const part = [&](char const* key) { return problem.at(key).get<std::string>(); };
    if (problem.contains("queue")) {
        return Object::of_queue(part("vhost"), part("queue"));
    }
    if (problem.contains("vhost")) {
        return Object::of_vhost(part("vhost"), part("node"));
    }
    return problem.contains("node") ? Object::of_node(part("node")) : Object::from_stored_text(part("object"));
}

CheckState state_of(Json const& json)
{
    CheckState state;
    state.updated = time_of(json, "updated_ms");
    for (auto const& [node, uptime] : json.at("uptimes_ms").items()) {
        state.uptimes[node] = base::milliseconds(number(json.at("uptimes_ms"), node.c_str(), k_latest_ms));
    }
    state.names = json.value("names", state.names); // older files have none
    if (json.contains("flow")) {
        state.flow = flow::history_of(json.at("flow"));
    }
    for (Json const& one : json.at("problems")) {
        SeenProblem seen;
        seen.runs = runs_of(one, "runs");
        seen.critical_runs = std::min(seen.runs, runs_of(one, "critical_runs"));
        seen.since = time_of(one, "since_ms");
        seen.severity = severity_of(one.at("counted_as").get<std::string>());
        seen.evidence = one.at("evidence").get<std::string>();
        seen.remedy = one.at("remedy").get<std::string>();
        seen.cause = one.value("cause", "");
        seen.cluster = one.value("cluster", "");
        seen.seen = one.contains("seen_ms") ? time_of(one, "seen_ms") : Time{};
        state.problems[{one.at("code").get<std::string>(), stored_object(one)}] = seen;
    }
    for (Json const& one : json.value("untold", Json::array())) { // older files have none
        state.untold.push_back({one.at("command").get<std::string>(), one.at("code").get<std::string>(),
                                one.at("object").get<std::string>(), one.at("text").get<std::string>(),
                                one.at("tries").get<int>(), time_of(one, "since_ms"),
                                severity_of(one.value("severity", "")), one.value("together", "")});
    }
    return state;
}

Json json_of(CheckState const& state)
{
    Json problems = Json::array();
    for (auto const& [key, seen] : state.problems) {
        problems.push_back({{"code", key.first},
                            {"object", key.second.text()},
                            {"runs", seen.runs},
                            {"critical_runs", seen.critical_runs},
                            {"since_ms", to_ms(seen.since)},
                            {"counted_as", to_string(seen.severity)},
                            {"evidence", seen.evidence},
                            {"remedy", seen.remedy},
                            {"cause", seen.cause},
                            {"cluster", seen.cluster},
                            {"seen_ms", to_ms(seen.seen)}});
        add_object_parts(problems.back(), key.second);
    }
    Json uptimes = Json::object();
    for (auto const& [node, uptime] : state.uptimes) {
        uptimes[node] = uptime.count();
    }
    Json untold = Json::array();
    for (Notice const& notice : state.untold) {
        untold.push_back({{"command", notice.command},
                          {"code", notice.code},
                          {"object", notice.object},
                          {"text", notice.text},
                          {"tries", notice.tries},
                          {"since_ms", to_ms(notice.since)},
                          {"severity", to_string(notice.severity)},
                          {"together", notice.together}});
    }
    return {{"updated_ms", to_ms(state.updated)},
            {"uptimes_ms", uptimes},
            {"names", state.names},
            {"problems", problems},
            {"untold", untold},
            {"flow", flow::history_json(state.flow)}};
}

} // namespace

std::optional<CheckStates> parse_check_states(std::string const& text)
{
    try {
        auto const document = base::parsed_json<Json>(text);
        if (document.at("schema_version") != k_version) {
            return std::nullopt;
        }
        CheckStates states;
        for (auto const& [cluster, state] : document.at("clusters").items()) {
            states[cluster] = state_of(state);
        }
        return states;
    } catch (nlohmann::json::exception const&) {
        return std::nullopt;
    } catch (Damaged const&) {
        return std::nullopt;
    }
}

bool may_be_check_states(std::string const& text)
{
    auto const begin = text.find_first_not_of(std::string_view(" \t\r\n\0", 5)); // a crash may leave zeros
    if (begin == std::string::npos) {
        return true;
    }
    auto const is_other = [](std::string const& part) {
        auto const json = base::parsed_json<Json>(part);
        return json.is_object() && !json.contains("clusters");
    };
    auto const line = text.substr(begin, text.find('\n', begin) - begin); // of a file with a document in each line
    return text[begin] == '{' && !is_other(text) && !is_other(line);
}

std::string to_text(CheckStates const& states, Time now)
{
    Json clusters = Json::object();
    for (auto const& [cluster, state] : states) {
        if (now - state.updated < k_forgotten_after) {
            clusters[cluster] = json_of(state);
        }
    }
    Json const document{{"schema_version", k_version}, {"clusters", clusters}};
    return base::json_text(document, 1) + '\n';
}

} // namespace rmqha::health
