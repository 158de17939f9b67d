#include "cmd/client/commands.hpp"

#include "base/units.hpp"
#include "flow/phrases.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::cmd {

namespace {

nlohmann::ordered_json reported_count(base::Told<std::uint64_t> const& count)
{
    return count ? nlohmann::ordered_json(*count) : nullptr;
}

/// What a connection does, and anything unusual about it.
std::string activity_of(flow::Client const& client)
{
    constexpr std::size_t k_most_queues = 3;
    auto const& connection = client.connection;
    auto const queues = client.queues();
    std::vector<std::string> parts;
    for (auto const& queue : queues) {
        auto const prefetch =
            std::ranges::find(*client.consumers, queue, [](auto const& one) { return one.queue.second; })->prefetch;
        parts.push_back(prefetch > 0 ? fmt::format("{} (prefetch {})", queue, prefetch) : queue);
    }
    if (parts.size() > k_most_queues) {
        parts.resize(k_most_queues);
        parts.push_back(fmt::format("{} more", queues.size() - k_most_queues));
    }
    auto text = !client.consumers ? "unknown" : parts.empty() ? "-" : fmt::format("{}", fmt::join(parts, ", "));
    return connection.state == "blocked" ? text + " (blocked)" : text;
}

using output::Field;

/// In its largest unit, rounded down.
Field time_field(base::Told<std::chrono::seconds> time, bool may_be_longer = false)
{
    if (!time) {
        return Field::missing("?");
    }
    using namespace std::chrono;
    auto const shown = *time >= days(2)      ? fmt::format("{}d", floor<days>(*time).count())
                       : *time >= hours(2)   ? fmt::format("{}h", floor<hours>(*time).count())
                       : *time >= minutes(2) ? fmt::format("{}m", floor<minutes>(*time).count())
                                             : fmt::format("{}s", time->count());
    return Field::number(may_be_longer ? shown + "+" : shown, std::to_string(time->count()));
}

Field size_field(base::Told<std::uint64_t> bytes)
{
    return bytes ? Field::number(base::format_size(*bytes), std::to_string(*bytes)) : Field::missing("?");
}

nlohmann::ordered_json reported_ms(base::Told<std::chrono::seconds> const& time)
{
    return time ? nlohmann::ordered_json(base::milliseconds(*time).count()) : nullptr;
}

} // namespace

output::List client_list(std::vector<flow::Client> const& clients)
{
    using output::Align;
    using enum output::List::Default;
    bool const with_vhost =
        std::ranges::any_of(clients, [](flow::Client const& one) { return one.connection.vhost != "/"; });
    output::List list({{"client", {"CLIENT"}},
                       {"name", {.heading = "NAME", .shrinkable = true, .folds = true}},
                       {"user", output::Table::shared("USER")},
                       {"vhost", output::Table::shared("VHOST"), with_vhost ? everywhere : not_in_table},
                       {"channels", {.heading = "CHANNELS", .align = Align::right, .folds = true}},
                       {"unacked", {"UNACKED", Align::right}},
                       {"age", {"AGE", Align::right}},
                       {"idle", {"IDLE", Align::right}},
                       {"traffic", {"TRAFFIC", Align::right}},
                       {"from-client", {"FROM CLIENT", Align::right}, nowhere},
                       {"to-client", {"TO CLIENT", Align::right}, nowhere},
                       {"node", output::Table::nodes("NODE"), nowhere},
                       {"queues", {.heading = "QUEUES", .wraps = true}}});
    for (auto const& client : clients) {
        auto const& connection = client.connection;
        auto const& [age, from_client, to_client, idle, may_be_longer] = client.activity;
        auto const queues = activity_of(client);
        list.add({flow::client_address(connection.name), Field::text_or_missing(connection.given_name), connection.user,
                  connection.vhost, client.channels ? Field::count(client.channels->size()) : Field::missing("?"),
                  Field::count(client.unacknowledged(), "?"), time_field(age), time_field(idle, may_be_longer),
                  size_field(from_client && to_client ? std::optional(*from_client + *to_client) : std::nullopt),
                  size_field(from_client), size_field(to_client), connection.node,
                  queues == "-" && client.queues().empty() ? Field::missing() : queues});
    }
    return list;
}

nlohmann::ordered_json client_json(flow::Client const& client)
{
    using Json = nlohmann::ordered_json;
    auto const& connection = client.connection;
    Json json{{"name", connection.name},
              {"address", flow::client_address(connection.name)},
              {"client_name", connection.given_name},
              {"user", connection.user},
              {"vhost", connection.vhost},
              {"node", connection.node},
              {"protocol", connection.protocol},
              {"state", connection.state.empty() ? Json(nullptr) : Json(connection.state)},
              {"unacknowledged", reported_count(client.unacknowledged())},
              {"age_ms", reported_ms(client.activity.age)},
              {"idle_ms", reported_ms(client.activity.idle)},
              {"bytes_from_client", reported_count(client.activity.bytes_from_client)},
              {"bytes_to_client", reported_count(client.activity.bytes_to_client)},
              {"channels", client.channels ? Json::array() : Json(nullptr)},
              {"consumers", client.consumers ? Json::array() : Json(nullptr)}};
    for (auto const& channel : client.channels.known()) {
        json["channels"].push_back(
            {{"name", channel.name}, {"unacknowledged", reported_count(channel.unacknowledged)}});
    }
    for (auto const& consumer : client.consumers.known()) {
        json["consumers"].push_back({{"queue", consumer.queue.second},
                                     {"channel", consumer.channel},
                                     {"prefetch", consumer.prefetch},
                                     {"acknowledges", consumer.acknowledges},
                                     {"active", consumer.active}});
    }
    return json;
}

} // namespace rmqha::cmd
