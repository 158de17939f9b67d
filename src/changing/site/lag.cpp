#include "site/lag.hpp"

#include "base/json.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

#include <ranges>

namespace rmqha::site {

std::optional<Lag> lag_in(std::string const& queue_json)
{
    // On average, half an interval each: until the queue's tick, until its collection, and since the last sample.
    constexpr auto k_sampling_delay = std::chrono::milliseconds(7500);
    auto const queue = base::parsed_json<nlohmann::json>(queue_json);
    auto const lengths = management::samples_of(queue, "messages");
    auto acknowledged = management::samples_of(management::object_in(queue, "message_stats"), "ack");
    if (lengths.empty()) {
        return std::nullopt;
    }
    auto const now = lengths.rbegin()->first;
    std::optional<Lag> lag;
    for (auto const& [time, length] : lengths | std::views::reverse) {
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
