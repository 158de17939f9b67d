#include "cmd/page/parts_json.hpp"

#include "output/or_null.hpp"

#include <nlohmann/json.hpp>

#include <array>

namespace rmqha::cmd {

namespace {
using Json = nlohmann::ordered_json;
}

Json asked_json(health::Asked const& asked)
{
    static constexpr std::array<char const*, 7> k_outcomes{"not_asked", "answered",  "denied", "refused",
                                                           "silent",    "timed_out", "failed"};
    return {{"outcome", k_outcomes.at(static_cast<std::size_t>(asked.outcome))},
            {"reason", asked.reason},
            {"took_ms", std::chrono::duration<double, std::milli>(asked.took).count()}};
}

Json queue_json(health::Queue const& queue)
{
    return {{"vhost", queue.vhost},
            {"name", queue.name},
            {"type", queue.type},
            {"state", queue.state},
            {"leader", queue.leader},
            {"members", queue.members},
            {"online", output::or_null<Json>(queue.online)},
            {"mirrors", output::or_null<Json>(queue.mirrors)},
            {"synchronised_mirrors", queue.synchronised_mirrors},
            {"wanted_replicas", output::or_null<Json>(queue.wanted_replicas)},
            {"lags", queue.lags},
            {"messages", output::or_null<Json>(queue.messages)},
            {"messages_ready", output::or_null<Json>(queue.messages_ready)},
            {"consumers", output::or_null<Json>(queue.consumers)}};
}

Json score_json(health::Score const& score, int score_min)
{
    Json deductions = Json::array();
    for (auto const& deduction : score.deductions) {
        deductions.push_back({{"cause", deduction.cause},
                              {"code", deduction.code},
                              {"points", deduction.points},
                              {"findings", deduction.findings}});
    }
    return {{"value", score.value},         {"healthy_from", score_min},
            {"partial", score.partial},     {"availability_percent", score.availability},
            {"weight_up", score.weight_up}, {"weight_all", score.weight_all},
            {"deductions", deductions},     {"most_with_critical", health::k_most_with_critical},
            {"capped", score.capped}};
}

} // namespace rmqha::cmd
