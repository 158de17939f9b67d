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

} // namespace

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
    return ClientTotals{.connections = number(totals, "connections"),
                        .channels = number(totals, "channels"),
                        .opened = rate_of(object_in(body, "churn_rates"), "connection_created"),
                        .delivered = std::max(rate_of(messages, "deliver_get"), rate_of(messages, "redeliver")),
                        .redelivered = rate_of(messages, "redeliver"),
                        .unroutable = unroutable_in(messages)};
}

Answer<std::vector<ConnectionUse>> read_connection_use(http::Result const& result)
{
    return list_of<ConnectionUse>(result, [](json const& item) {
        auto const channels = number(item, "channels");
        return ConnectionUse{.user = text(item, "user"),
                             .host = text(item, "peer_host"),
                             .given_name = text(item, "user_provided_name"),
                             .channels = channels ? *channels : 0,
                             .opened = number(item, "connected_at"),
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
