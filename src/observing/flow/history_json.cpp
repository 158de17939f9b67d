#include "flow/history.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::flow {

namespace {

std::int64_t stored_time(Progress::Time time)
{
    return std::chrono::duration_cast<std::chrono::milliseconds>(time.time_since_epoch()).count();
}

Progress::Time time_in(nlohmann::ordered_json const& stored, char const* key)
{
    constexpr std::int64_t k_latest_ms = 4'102'444'800'000; // the year 2100: nanoseconds do not overflow
    return Progress::Time(
        std::chrono::milliseconds(std::clamp<std::int64_t>(stored.at(key).get<std::int64_t>(), 0, k_latest_ms)));
}

} // namespace

nlohmann::ordered_json history_json(History const& history)
{
    auto progress = nlohmann::ordered_json::array();
    for (auto const& [key, one] : history.progress) {
        progress.push_back({{"key", key},
                            {"first_ms", stored_time(one.first)},
                            {"since_ms", stored_time(one.since)},
                            {"seen_ms", stored_time(one.seen)},
                            {"acknowledged", one.acknowledged},
                            {"delivered", one.delivered},
                            {"redelivered", one.redelivered},
                            {"held", one.held}});
    }
    auto const& drops = history.drops;
    auto suspects = nlohmann::ordered_json::array();
    for (auto const& [vhost, queue] : drops.suspects) {
        suspects.push_back({{"vhost", vhost}, {"queue", queue}});
    }
    return {{"progress", progress},
            {"drops",
             {{"counters", drops.counters},
              {"count", drops.count},
              {"since_ms", stored_time(drops.since)},
              {"last_ms", stored_time(drops.last)},
              {"seen_ms", stored_time(drops.seen)},
              {"suspects", suspects}}}};
}

History history_of(nlohmann::ordered_json const& stored)
{
    History history;
    for (auto const& one : stored.at("progress")) {
        auto const count = [&](char const* key) { return one.at(key).get<std::uint64_t>(); };
        history.progress[one.at("key").get<std::string>()] = {.first = time_in(one, "first_ms"),
                                                              .since = time_in(one, "since_ms"),
                                                              .seen = time_in(one, "seen_ms"),
                                                              .acknowledged = count("acknowledged"),
                                                              .delivered = count("delivered"),
                                                              .redelivered = count("redelivered"),
                                                              .held = count("held")};
    }
    auto const& drops = stored.at("drops");
    history.drops = {.counters = drops.at("counters").get<std::map<std::string, std::uint64_t>>(),
                     .count = drops.at("count").get<std::uint64_t>(),
                     .since = time_in(drops, "since_ms"),
                     .last = time_in(drops, "last_ms"),
                     .seen = time_in(drops, "seen_ms")};
    for (auto const& one : drops.at("suspects")) {
        history.drops.suspects.emplace_back(one.at("vhost").get<std::string>(), one.at("queue").get<std::string>());
    }
    return history;
}

} // namespace rmqha::flow
