#include "cmd/client/commands.hpp"

#include "base/units.hpp"
#include "flow/phrases.hpp"
#include "output/table.hpp"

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

} // namespace

std::string clients_table(std::vector<flow::Client> const& clients, output::Layout layout)
{
    using output::Align;
    bool const with_vhost =
        std::ranges::any_of(clients, [](flow::Client const& one) { return one.connection.vhost != "/"; });
    std::vector<output::Table::Column> columns{
        {"CLIENT", Align::left, true}, {"NAME", Align::left, true}, output::Table::shared("USER")};
    if (with_vhost) {
        columns.push_back(output::Table::shared("VHOST"));
    }
    columns.insert(columns.end(),
                   {{"CHANNELS", Align::right}, {"UNACKED", Align::right}, {.heading = "QUEUES", .wraps = true}});
    output::Table table(columns);
    for (auto const& client : clients) {
        auto const& connection = client.connection;
        auto const held = client.unacknowledged();
        std::vector<output::Cell> row{flow::client_address(connection.name),
                                      connection.given_name.empty() ? "-" : connection.given_name, connection.user};
        if (with_vhost) {
            row.emplace_back(connection.vhost);
        }
        row.insert(row.end(), {client.channels ? base::format_count(client.channels->size()) : "?",
                               held ? base::format_count(*held) : "?", activity_of(client)});
        table.add(std::move(row));
    }
    return table.render(layout);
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
