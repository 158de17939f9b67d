#include "bench/replication.hpp"

#include "base/units.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::bench {

using Json = nlohmann::ordered_json;

namespace {

constexpr int k_schema = 1;

double per_second(std::uint64_t count, base::Duration time)
{
    auto const seconds = std::chrono::duration<double>(time).count();
    return seconds > 0 ? static_cast<double>(count) / seconds : 0;
}

Json round_json(CatchUp const& round)
{
    return {{"messages", round.messages},
            {"bytes", round.bytes},
            {"leader", round.leader},
            {"replica", round.replica},
            {"catch_up_ms", base::in_ms(round.time)},
            {"messages_per_s", round.messages_per_s()},
            {"bytes_per_s", round.bytes_per_s()}};
}

} // namespace

double CatchUp::messages_per_s() const
{
    return per_second(messages, time);
}

double CatchUp::bytes_per_s() const
{
    return per_second(bytes, time);
}

CatchUp const& median_of(Replication const& replication)
{
    std::vector<CatchUp const*> rounds;
    for (auto const& round : replication.rounds) {
        rounds.push_back(&round);
    }
    auto const middle = rounds.begin() + static_cast<std::ptrdiff_t>(rounds.size() / 2);
    std::ranges::nth_element(rounds, middle, {}, [](auto const* round) { return round->time; });
    return **middle;
}

Json replication_json(Replication const& replication)
{
    Json rounds = Json::array();
    for (auto const& round : replication.rounds) {
        rounds.push_back(round_json(round));
    }
    return {{"schema_version", k_schema},
            {"queue_type", replication.queue_type},
            {"client_version", replication.client_version},
            {"broker_version", replication.broker_version},
            {"median", round_json(median_of(replication))},
            {"rounds", std::move(rounds)}};
}

} // namespace rmqha::bench
