#include "site/lag.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::site {
namespace {

/// By their time in milliseconds, the newest first.
using Samples = std::map<std::uint64_t, std::uint64_t, std::greater<>>;

Samples samples_in(nlohmann::json const& object, char const* details)
{
    Samples samples;
    if (auto const* const list = management::member(management::object_in(object, details), "samples")) {
        for (auto const& one : *list) {
            auto const time = management::number(one, "timestamp");
            if (auto const value = management::number(one, "sample"); time && value) {
                samples[*time] = *value;
            }
        }
    }
    return samples;
}

} // namespace

std::optional<Lag> lag_in(std::string const& queue_json)
{
    // On average, half an interval each: until the queue's tick, until its collection, and since the last sample.
    constexpr auto k_sampling_delay = std::chrono::milliseconds(7500);
    auto const queue = base::parsed_json<nlohmann::json>(queue_json);
    auto const lengths = samples_in(queue, "messages_details");
    auto acknowledged = samples_in(management::object_in(queue, "message_stats"), "ack_details");
    if (lengths.empty()) {
        return std::nullopt;
    }
    auto const now = lengths.begin()->first;
    std::optional<Lag> lag;
    for (auto const& [time, length] : lengths) {
        if (length == 0 || length + acknowledged[time] <= acknowledged[now]) {
            return lag;
        }
        lag = {.time = base::milliseconds(now - time) + k_sampling_delay};
    }
    lag->is_minimum = true;
    return lag;
}

std::optional<Lag> get_lag(Site& site, std::string const& vhost, std::string const& buffer)
{
    auto const result = site.api().get(management::queue_path(vhost, buffer) +
                                       "?lengths_age=600&lengths_incr=5&msg_rates_age=600&msg_rates_incr=5&columns="
                                       "messages_details,message_stats.ack_details");
    auto const* const response = std::get_if<http::Response>(&result);
    return response == nullptr ? std::nullopt : lag_in(response->body);
}

} // namespace rmqha::site
