#include "management/clients.hpp"

#include "base/json.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <nlohmann/json.hpp>

namespace rmqha::management {
namespace {

using nlohmann::json;

/// Nothing happened where the counter is missing.
double rate_of(json const& counters, std::string const& what)
{
    return counter_in(counters, what).rate;
}

double unroutable_in(json const& counters)
{
    return rate_of(counters, "return_unroutable") + rate_of(counters, "drop_unroutable");
}

std::uint64_t minus(std::uint64_t a, std::uint64_t b)
{
    return a - std::min(a, b);
}

/// The most that it can be: lengths and counters are sampled at different moments.
std::uint64_t unsettled_in(json const& messages, json const& lengths)
{
    auto const recent = [&](char const* name) { return counter_in(messages, name).recent; };
    auto const held = samples_of(lengths, "messages_unacknowledged");
    auto const before = held.empty() ? 0 : held.begin()->second;
    auto const now = held.empty() ? 0 : held.rbegin()->second;
    return std::max(recent("redeliver"), minus(recent("deliver") + recent("get") + before, recent("ack") + now));
}

} // namespace

ClientConnection connection_in(json const& item)
{
    auto const& properties = object_in(item, "client_properties");
    std::string given_name;
    for (auto const& name :
         {text(item, "user_provided_name"), text(properties, "connection_name"), text(properties, "client_id")}) {
        given_name = given_name.empty() ? name : given_name;
    }
    auto const host = text(item, "peer_host");
    return {.name = text(item, "name"),
            .given_name = given_name,
            .product = text(properties, "product"),
            .node = text(item, "node"),
            .user = text(item, "user"),
            .protocol = text(item, "protocol"),
            .timeout = number(item, "timeout"),
            .frame_max = number(item, "frame_max"),
            .host = host == "unknown" ? "" : host,
            .vhost = text(item, "vhost"),
            .state = text(item, "state"),
            .client_api = text(properties, "client_api")};
}

Consumer consumer_in(json const& item)
{
    auto const& queue = object_in(item, "queue");
    auto const& channel = object_in(item, "channel_details");
    return {.vhost = text(queue, "vhost"),
            .queue = text(queue, "name"),
            .user = text(channel, "user"),
            .channel = text(channel, "name"),
            .prefetch = number(item, "prefetch_count"),
            .acknowledges = truth(item, "ack_required") != false,
            .connection = text(channel, "connection_name"),
            .is_waiting = text(item, "activity_status") == "waiting", // "active" is false for streams on 3.13
            .exclusive = truth(item, "exclusive") == true,
            .cancels_on_failover = truth(object_in(item, "arguments"), "x-cancel-on-ha-failover") == true,
            .tag = text(item, "consumer_tag")};
}

Answer<std::vector<ClientConnection>> read_connections(http::Result const& result)
{
    return list_of<ClientConnection>(result, connection_in);
}

Answer<std::vector<Consumer>> read_consumers(http::Result const& result)
{
    return list_of<Consumer>(result, consumer_in);
}

Answer<std::vector<ChannelPrefetch>> read_channels(http::Result const& result)
{
    return list_of<ChannelPrefetch>(result, [](json const& item) {
        return ChannelPrefetch{.name = text(item, "name"), .global = number(item, "global_prefetch_count")};
    });
}

Answer<ClientTotals> read_client_totals(http::Result const& result)
{
    if (auto problem = problem_in(result)) {
        return *problem;
    }
    json const body = base::parsed_json<json>(std::get<http::Response>(result).body);
    if (!body.is_object()) {
        return unreadable("a JSON object");
    }
    if (member(body, "churn_rates") == nullptr) {
        return Problem{Problem::Kind::not_supported, "this broker collects no statistics"};
    }
    auto const& totals = object_in(body, "object_totals");
    auto const& messages = object_in(body, "message_stats");
    auto const closed = counter_in(object_in(body, "churn_rates"), "connection_closed");
    auto const created = counter_in(object_in(body, "churn_rates"), "connection_created");
    auto const unopened = minus(closed.total + number(totals, "connections").lower_bound(), created.total);
    return ClientTotals{.connections = number(totals, "connections"),
                        .channels = number(totals, "channels"),
                        .opened = rate_of(object_in(body, "churn_rates"), "connection_created"),
                        .delivered = std::max(rate_of(messages, "deliver_get"), rate_of(messages, "redeliver")),
                        .redelivered = rate_of(messages, "redeliver"),
                        .unroutable = unroutable_in(messages),
                        .has_rates = text(body, "rates_mode") != "none",
                        .published = counter_in(messages, "publish").recent,
                        .acknowledged = counter_in(messages, "ack").recent,
                        .auto_acknowledged =
                            (counter_in(messages, "deliver_no_ack") + counter_in(messages, "get_no_ack")).recent,
                        .unsettled = unsettled_in(messages, object_in(body, "queue_totals")),
                        .unopened = std::min(unopened, minus(closed.recent, created.recent)),
                        .unopened_total = unopened};
}

Answer<std::vector<ConnectionUse>> read_connection_use(http::Result const& result)
{
    return list_of<ConnectionUse>(result, [](json const& item) {
        auto const channels = number(item, "channels");
        return ConnectionUse{.user = text(item, "user"),
                             .host = text(item, "peer_host"),
                             .given_name = text(item, "user_provided_name"),
                             .channels = channels ? *channels : 0,
                             .name = text(item, "name")};
    });
}

Answer<std::vector<ChannelUse>> read_channel_use(http::Result const& result)
{
    return list_of<ChannelUse>(result, [](json const& item) {
        auto const& messages = object_in(item, "message_stats");
        return ChannelUse{.user = text(item, "user"),
                          .host = text(object_in(item, "connection_details"), "peer_host"),
                          .redelivered = rate_of(messages, "redeliver"),
                          .unroutable = unroutable_in(messages),
                          .name = text(item, "name"),
                          .connection = text(object_in(item, "connection_details"), "name")};
    });
}

} // namespace rmqha::management
