#include "cmd/failover/detect_page.hpp"
#include "cmd/page/parts_json.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::cmd {
namespace {

using Json = nlohmann::ordered_json;
using Time = std::chrono::system_clock::time_point;

Json time_json(std::optional<Time> const& time)
{
    return time ? Json(base::format_time(*time)) : Json(nullptr);
}

Json node_json(health::Detected const& one, DetectReport const& report)
{
    Json peers = Json::array();
    for (health::PeerWord const& peer : one.peers) {
        peers.push_back(
            {{"node", peer.node}, {"running", output::or_null<Json>(peer.running)}, {"erlang_connected", output::or_null<Json>(peer.connected)}});
    }
    auto const since = failover::since(one, report.sightings, report.taken);
    auto const sighting = report.sightings.nodes.find(failover::key_of(one.node));
    bool const changed = sighting != report.sightings.nodes.end() && sighting->second.otherwise &&
                         sighting->second.condition == one.condition;
    auto const lasted =
        since ? std::optional(std::chrono::duration_cast<base::milliseconds>(report.taken - *since).count())
              : std::nullopt;
    return {{"name", one.node.name},
            {"address", one.node.address},
            {"state", to_string(one.condition)},
            {"failed", failed(one.condition)},
            {"why", one.why},
            {"remedy", one.remedy},
            {"since", time_json(since)},
            {"for_ms", output::or_null<Json>(lasted)},
            {"before", changed ? Json(to_string(sighting->second.before)) : Json(nullptr)},
            {"seen_otherwise", changed ? time_json(sighting->second.otherwise) : Json(nullptr)},
            {"uptime_ms", one.node.uptime ? Json(one.node.uptime->count()) : Json(nullptr)},
            {"version", one.node.version},
            {"amqp", asked_json(one.node.amqp)},
            {"management", asked_json(one.node.management)},
            {"metrics", asked_json(one.node.metrics)},
            {"peers", peers},
            {"partitioned_from", one.apart}};
}

} // namespace

std::string detect_json(DetectReport const& report, bool indented)
{
    Json nodes = Json::array();
    for (health::Detected const& one : report.detection.nodes) {
        nodes.push_back(node_json(one, report));
    }
    Json unknown = Json::array();
    for (health::Gap const& gap : report.detection.unknown) {
        unknown.push_back(
            {{"code", gap.code}, {"object", gap.object.text()}, {"reason", gap.reason}, {"remedy", gap.remedy}});
    }
    auto const& cut_off = report.detection.cut_off;
    return output::to_text(
        output::document(
            {{"time", base::format_time(report.taken)},
             {"took_ms", std::chrono::duration<double, std::milli>(report.took).count()},
             {"cluster", report.cluster},
             {"context", report.context},
             {"all_run", all_run(report)},
             {"any_failed", any_failed(report)},
             {"cut_off", {{"chance", to_string(cut_off.chance)}, {"reason", cut_off.reason}}},
             {"metadata_problem", report.detection.minority.empty() ? Json(nullptr) : Json(report.detection.minority)},
             {"nodes", nodes},
             {"unknown", unknown}}),
        indented);
}

} // namespace rmqha::cmd
