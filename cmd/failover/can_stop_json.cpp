#include "cmd/failover/can_stop_page.hpp"

#include "cmd/page/losses.hpp"

#include "base/units.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"

#include <nlohmann/json.hpp>

#include <array>

namespace rmqha::cmd {
namespace {

using Json = nlohmann::ordered_json;

char const* word_of(health::NodeState state)
{
    static constexpr std::array<char const*, 5> k_states{"running", "draining", "unreachable", "silent", "down"};
    return k_states.at(static_cast<std::size_t>(state));
}

Json objections_json(std::vector<safety::Objection> const& objections)
{
    Json list = Json::array();
    for (auto const& one : objections) {
        bool const of_queue = !one.queue.empty();
        list.push_back({{"code", one.code},
                        {"severity", to_string(one.severity)},
                        {"object", one.object},
                        {"vhost", of_queue ? Json(one.vhost) : Json(nullptr)},
                        {"queue", of_queue ? Json(one.queue) : Json(nullptr)},
                        {"left", output::or_null<Json>(one.left)},
                        {"needed", output::or_null<Json>(one.needed)},
                        {"reason", one.reason},
                        {"remedy", one.remedy},
                        {"loss", loss_json(one.loss)}});
    }
    return list;
}

Json answer_json(safety::StopAnswer const& answer)
{
    Json nodes = Json::array();
    for (auto const& node : answer.nodes) {
        nodes.push_back({{"name", node.name},
                         {"state", word_of(node.state)},
                         {"connections", output::or_null<Json>(node.connections)},
                         {"leaders", output::or_null<Json>(node.leaders)},
                         {"exclusive_queues", output::or_null<Json>(node.exclusive)}});
    }
    return {
        {"nodes", nodes}, {"verdict", to_string(answer.verdict)}, {"objections", objections_json(answer.objections)}};
}

Json survival_json(safety::Survival const& survival)
{
    Json losses = Json::array();
    for (auto const& loss : survival.losses) {
        losses.push_back({{"node", loss.node},
                          {"verdict", to_string(loss.verdict)},
                          {"objections", objections_json(loss.objections)}});
    }
    return {{"verdict", to_string(survival.verdict)}, {"because", survival.because}, {"losses", losses}};
}

} // namespace

std::string can_stop_json(CanStopReport const& report, bool indented)
{
    Json answers = Json::array();
    for (auto const& answer : report.answers) {
        answers.push_back(answer_json(answer));
    }
    return output::to_text(
        output::document({{"time", base::format_time(report.taken)},
                          {"took_ms", std::chrono::duration<double, std::milli>(report.took).count()},
                          {"cluster", report.cluster},
                          {"context", report.context},
                          {"strict", report.strict},
                          {"verdict", to_string(verdict_of(report))},
                          {"answers", answers},
                          {"survives_any_one", survival_json(report.survival)}}),
        indented);
}

} // namespace rmqha::cmd
