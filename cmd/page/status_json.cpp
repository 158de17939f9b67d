#include "cmd/page/parts_json.hpp"
#include "cmd/page/status.hpp"

#include "base/units.hpp"
#include "health/finding_json.hpp"
#include "health/node_scores.hpp"
#include "health/out_of_sight.hpp"
#include "health/summary.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"

#include <nlohmann/json.hpp>

#include <array>

namespace rmqha::cmd {
namespace {

using base::in_ms;
using Json = nlohmann::ordered_json;

Json end_to_end_json(health::EndToEnd const& probe)
{
    auto json = asked_json(probe.asked);
    json["confirmed_ms"] = probe.asked.answered() ? Json(in_ms(probe.confirmed)) : Json(nullptr);
    return json;
}

Json node_json(health::Node const& node, client::NodeScore const& score)
{
    Json deductions = Json::array();
    for (auto const& deduction : score.deductions) {
        deductions.push_back({{"reason", deduction.reason}, {"points", deduction.points}});
    }
    return {{"name", node.name},
            {"address", node.address},
            {"weight", node.weight},
            {"state", state_text(node.state)},
            {"up", node.up()},
            {"why", node.why},
            {"score", {{"value", score.score}, {"deductions", deductions}}},
            {"amqp", asked_json(node.amqp)},
            {"management", asked_json(node.management)},
            {"metrics", asked_json(node.metrics)},
            {"version", node.version},
            {"sees_running", node.view ? Json(node.view->running) : Json(nullptr)},
            {"view_source", node.view ? Json(node.view->source) : Json(nullptr)},
            {"partitions", output::or_null<Json>(node.partitions)},
            {"figures_source", node.figures_source},
            {"memory_used_bytes", output::or_null<Json>(node.memory_used)},
            {"memory_limit_bytes", output::or_null<Json>(node.memory_limit)},
            {"memory_alarm", output::or_null<Json>(health::known_alarm(node, node.memory_alarm))},
            {"disk_free_bytes", output::or_null<Json>(node.disk_free)},
            {"disk_limit_bytes", output::or_null<Json>(node.disk_limit)},
            {"disk_alarm", output::or_null<Json>(health::known_alarm(node, node.disk_alarm))},
            {"file_descriptors_used", output::or_null<Json>(node.fds_used)},
            {"file_descriptors_total", output::or_null<Json>(node.fds_total)},
            {"connections", output::or_null<Json>(node.connections)},
            {"end_to_end", node.end_to_end ? end_to_end_json(*node.end_to_end) : Json(nullptr)},
            {"amqp_certificate_days", output::or_null<Json>(node.amqp_certificate_days)},
            {"management_certificate_days", output::or_null<Json>(node.management_certificate_days)},
            {"uptime_ms", node.uptime ? Json(node.uptime->count()) : Json(nullptr)},
            {"ready", node.readiness ? Json(node.readiness->is_ready) : Json(nullptr)},
            {"memory_hard_limit_bytes", node.hard_memory_limit ? Json(node.hard_memory_limit->bytes) : Json(nullptr)}};
}

} // namespace

char const* state_text(health::NodeState state)
{
    static constexpr std::array<char const*, 5> k_states{"running", "draining", "unreachable", "silent", "down"};
    return k_states.at(static_cast<std::size_t>(state));
}

Json clients_json(health::Snapshot const& snapshot)
{
    if (!snapshot.clients) {
        return nullptr;
    }
    auto const& totals = snapshot.clients->totals;
    return {{"connections", output::or_null<Json>(totals.connections)},
            {"channels", output::or_null<Json>(totals.channels)},
            {"opened_per_second", output::or_null<Json>(totals.opened)},
            {"delivered_per_second", output::or_null<Json>(totals.delivered)},
            {"redelivered_per_second", output::or_null<Json>(totals.redelivered)},
            {"unroutable_per_second", output::or_null<Json>(totals.unroutable)}};
}

Json observations_json(std::vector<health::Note> const& notes)
{
    auto list = Json::array();
    for (auto const& note : notes) {
        list.push_back({{"object", note.object.text()}, {"text", note.text}});
    }
    return list;
}

std::string status_json(Status const& status, output::Format format)
{
    health::Snapshot const& snapshot = status.snapshot;
    Json nodes = Json::array();
    auto const scores = health::node_scores_of(snapshot);
    for (std::size_t i = 0; i < scores.size(); ++i) {
        nodes.push_back(node_json(snapshot.nodes[i], scores[i]));
    }
    Json findings = Json::array();
    std::set<std::string> objects;
    for (auto const& finding : status.findings) {
        findings.push_back(finding_json(finding));
        objects.insert(finding.object.text());
    }
    Json queues{{"source", snapshot.queues_source}, {"depths_source", snapshot.depths_source}, {"count", nullptr}};
    if (snapshot.queues) {
        queues["count"] = snapshot.queues->size();
        queues["at_risk"] = Json::array();
        for (auto const& queue : *snapshot.queues) {
            if (objects.count(health::queue_label(queue)) > 0) {
                queues["at_risk"].push_back(queue_json(queue));
            }
        }
    }
    return output::to_text(output::document({{"time", base::format_time(snapshot.taken)},
                                             {"took_ms", in_ms(snapshot.took)},
                                             {"cluster", snapshot.cluster_name},
                                             {"context", status.context},
                                             {"state", to_string(status.score.state)},
                                             {"score", score_json(status.score, status.score_min)},
                                             {"score_value", status.score.value},
                                             {"nodes", nodes},
                                             {"queues", queues},
                                             {"clients", clients_json(snapshot)},
                                             {"disabled_feature_flags", output::or_null<Json>(snapshot.disabled_flags)},
                                             {"findings", findings},
                                             {"observations", observations_json(health::notes_of(snapshot))},
                                             {"not_checked", health::unchecked_in(status.findings)},
                                             {"silenced", status.silenced},
                                             {"known", status.known}}),
                           format == output::Format::json);
}

} // namespace rmqha::cmd
