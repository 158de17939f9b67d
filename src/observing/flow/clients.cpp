#include "flow/clients.hpp"

#include "base/advice.hpp"
#include "base/encoding.hpp"
#include "base/not_found.hpp"
#include "base/spelling.hpp"
#include "flow/answers.hpp"
#include "flow/phrases.hpp"
#include "session/management.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace rmqha::flow {

namespace {

/// By connection; nothing where the broker collects no statistics.
template <typename Item>
std::optional<std::map<std::string, std::vector<Item>>>
by_connection(session::Management& api, Answer<std::vector<Item>> answer, std::string const& subject)
{
    auto const* const problem = problem_of(answer);
    if (problem != nullptr && problem->cause == management::Problem::Cause::statistics_disabled) {
        return std::nullopt;
    }
    std::map<std::string, std::vector<Item>> items;
    for (auto& item : api.value(std::move(answer), subject)) {
        items[item.connection].push_back(std::move(item));
    }
    return items;
}

std::set<std::string> connections_called(std::string const& name, std::vector<Client> const& clients)
{
    std::set<std::string> by_address;
    std::set<std::string> by_given_name;
    std::vector<std::string> known;
    for (auto const& [connection, channels, consumers, activity] : clients) {
        if (connection.name == name || client_address(connection.name) == name) {
            by_address.insert(connection.name);
        } else if (!name.empty() && connection.given_name == name) {
            by_given_name.insert(connection.name);
        }
        known.push_back(connection.given_name);
    }
    if (by_address.size() > 1) {
        throw base::Error(base::ExitCode::usage,
                          fmt::format(R"("{}" is the address of {} connections)", name, by_address.size()),
                          fmt::format(R"(Give the full name, such as "{}".)", *by_address.begin()));
    }
    if (by_address.empty() && by_given_name.empty()) {
        throw base::NotFound(
            base::ExitCode::no, fmt::format(R"(no connection "{}")", name),
            base::advice("It may have been closed already. See `{}`.", base::command("rmqha client list")) +
                base::did_you_mean(name, known));
    }
    return by_address.empty() ? by_given_name : by_address;
}

bool consumes(Client const& client, QueueKey const& queue)
{
    return std::ranges::count(client.consumers.known(), queue, &Consumer::queue) > 0;
}

} // namespace

base::Told<std::uint64_t> Client::unacknowledged() const
{
    if (!channels || (channels->empty() && !consumers.known().empty())) {
        return std::nullopt;
    }
    std::uint64_t sum = 0;
    for (auto const& channel : *channels) {
        if (!channel.unacknowledged) {
            return std::nullopt;
        }
        sum += *channel.unacknowledged;
    }
    return sum;
}

std::set<std::string> Client::queues() const
{
    std::set<std::string> names;
    for (auto const& consumer : consumers.known()) {
        names.insert(consumer.queue.second);
    }
    return names;
}

std::vector<Client> get_clients(session::Management& api)
{
    auto connections = api.get(k_connections_path, read_connections, "connections");
    auto channels = by_connection(api, read_channels(api.get(channels_path({.sampled = false}))), "channels");
    auto consumers = by_connection(api, read_consumers(api.get(k_consumers_path)), "consumers");
    std::vector<Client> clients;
    clients.reserve(connections.size());
    for (auto& connection : connections) {
        Client client{.connection = std::move(connection)};
        if (channels && consumers) {
            client.channels = std::move((*channels)[client.connection.name]);
            client.consumers = std::move((*consumers)[client.connection.name]);
        }
        clients.push_back(std::move(client));
    }
    return clients;
}

void add_activity(session::Management& api, std::vector<Client>& clients, std::chrono::system_clock::time_point now,
                  bool needs_idle_times)
{
    constexpr std::size_t k_most_sampled = 1000;
    auto all = get_activity(api, now, needs_idle_times || clients.size() <= k_most_sampled);
    for (auto& client : clients) {
        client.activity = all[client.connection.name];
        if (client.unacknowledged() > 0U) {
            client.activity.idle = std::chrono::seconds(0);
            client.activity.may_be_idle_longer = false;
        }
    }
}

std::vector<Client> chosen_clients(std::vector<Client> const& clients, ClientChoice const& choice)
{
    std::set<std::string> named;
    for (auto const& name : choice.names) {
        try {
            named.merge(connections_called(name, clients));
        } catch (base::NotFound const&) {
            if (!choice.if_exists) {
                throw;
            }
        }
    }
    std::vector<Client> chosen;
    for (auto const& client : clients) {
        if (choice.queue && !client.consumers) {
            throw base::Error(base::ExitCode::unavailable, "consumers not known: this broker collects no statistics",
                              "Choose connections by name or by user.");
        }
        if ((choice.names.empty() || named.contains(client.connection.name)) &&
            (choice.user.empty() || client.connection.user == choice.user) &&
            (choice.vhosts.empty() || choice.vhosts.contains(client.connection.vhost)) &&
            (!choice.queue || consumes(client, *choice.queue)) &&
            (!choice.idle_for || (client.activity.idle && *client.activity.idle >= *choice.idle_for))) {
            chosen.push_back(client);
        }
    }
    return chosen;
}

std::vector<Connection> current_connections(session::Management& api, std::set<std::string> const& users,
                                            std::string const& subject)
{
    auto connections = api.get("/api/connections?disable_stats=true", read_connections, subject);
    std::set<std::string> names;
    std::ranges::transform(connections, std::inserter(names, names.end()), &Connection::name);
    for (auto const& user : users) {
        auto const answer = read_connections(api.get("/api/connections/username/" + base::percent_encoded(user)));
        if (auto const* const problem = problem_of(answer);
            problem != nullptr && problem->kind == management::Problem::Kind::not_supported) {
            continue;
        }
        std::ranges::copy_if(api.value(answer, subject), std::back_inserter(connections),
                             [&](Connection const& one) { return !names.contains(one.name); });
    }
    return connections;
}

void close_connection(session::Management& api, Connection const& connection)
{
    auto const answer =
        management::read_written(api.write({.method = "DELETE", .path = connection_path(connection.name)}));
    auto const* const problem = problem_of(answer);
    if (problem != nullptr && problem->kind != management::Problem::Kind::not_supported) {
        api.fail(*problem, connection_text(connection));
    }
}

std::vector<Connection> still_open(session::Management& api, std::vector<Connection> connections)
{
    std::set<std::string> open;
    for (auto const& one : api.get(k_connections_path, read_connections, "connections")) {
        open.insert(one.name);
    }
    std::erase_if(connections, [&](Connection const& one) { return !open.contains(one.name); });
    return connections;
}

} // namespace rmqha::flow
