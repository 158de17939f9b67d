#include "flow/clients.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/spelling.hpp"
#include "flow/answers.hpp"
#include "flow/phrases.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "session/management.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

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
    for (auto const& [connection, channels, consumers] : clients) {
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
        throw base::Error(base::ExitCode::no, fmt::format(R"(no connection "{}")", name),
                          "It may have been closed already. See `rmqha client list`." +
                              base::did_you_mean(name, known));
    }
    return by_address.empty() ? by_given_name : by_address;
}

bool consumes(Client const& client, QueueKey const& queue)
{
    return std::ranges::count(client.consumers.known(), queue, &Consumer::queue) > 0;
}

Answer<std::vector<TemporaryQueue>> read_temporary_queues(http::Result const& result)
{
    std::vector<TemporaryQueue> queues;
    auto const problem = management::for_each_item(result, [&](nlohmann::json const& item) {
        bool const exclusive = management::truth(item, "exclusive") == true;
        if (exclusive || management::truth(item, "auto_delete") == true) {
            queues.push_back(
                {.key = {management::text(item, "vhost"), management::text(item, "name")}, .exclusive = exclusive});
        }
    });
    return problem ? Answer<std::vector<TemporaryQueue>>(*problem) : queues;
}

/// Empty for a queue that is gone, or newer than the last statistics. The list of queues does not have the owners.
std::string get_owner(session::Management& api, QueueKey const& queue)
{
    auto const result = api.get(management::queue_path(queue.first, queue.second) + "?columns=owner_pid_details");
    if (management::problem_in(result)) {
        return {};
    }
    auto const object = base::parsed_json<nlohmann::json>(std::get<http::Response>(result).body);
    return management::text(management::object_in(object, "owner_pid_details"), "name");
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

std::vector<Client> chosen_clients(std::vector<Client> const& clients, ClientChoice const& choice)
{
    std::set<std::string> named;
    for (auto const& name : choice.names) {
        named.merge(connections_called(name, clients));
    }
    std::vector<Client> chosen;
    for (auto const& client : clients) {
        if (choice.queue && !client.consumers) {
            throw base::Error(base::ExitCode::unavailable, "consumers not known: this broker collects no statistics",
                              "Choose connections by name or by user.");
        }
        if ((choice.names.empty() || named.contains(client.connection.name)) &&
            (choice.user.empty() || client.connection.user == choice.user) &&
            (!choice.queue || consumes(client, *choice.queue))) {
            chosen.push_back(client);
        }
    }
    return chosen;
}

std::vector<TemporaryQueue> deleted_with(std::vector<Client> const& closed, std::vector<Client> const& all,
                                         std::vector<TemporaryQueue> queues)
{
    std::set<std::string> names;
    for (auto const& client : closed) {
        names.insert(client.connection.name);
    }
    std::set<QueueKey> left;
    std::set<QueueKey> kept;
    for (auto const& client : all) {
        for (auto const& consumer : client.consumers.known()) {
            (names.contains(client.connection.name) ? left : kept).insert(consumer.queue);
        }
    }
    // A connection is listed some seconds before its channels and consumers are.
    bool const unknown = std::ranges::any_of(
        closed, [](Client const& client) { return !client.consumers || client.channels.known().empty(); });
    std::erase_if(queues, [&](TemporaryQueue const& queue) {
        return kept.contains(queue.key) || (queue.exclusive ? !queue.owner.empty() && !names.contains(queue.owner)
                                                            : !unknown && !left.contains(queue.key));
    });
    for (auto& queue : queues) {
        queue.certain = left.contains(queue.key) || !queue.owner.empty();
    }
    return queues;
}

std::vector<TemporaryQueue> get_deleted_with(session::Management& api, std::vector<Client> const& closed,
                                             std::vector<Client> const& all)
{
    std::set<std::string> vhosts;
    for (auto const& client : closed) {
        vhosts.insert(client.connection.vhost);
    }
    vhosts.erase(""); // of a connection that has not logged in yet
    std::vector<TemporaryQueue> queues;
    for (auto const& vhost : vhosts) {
        auto const path =
            fmt::format("/api/queues/{}?columns=vhost,name,exclusive,auto_delete", base::percent_encoded(vhost));
        auto candidates = deleted_with(closed, all, api.get(path, read_temporary_queues, "queues"));
        for (auto& queue : candidates) {
            if (queue.exclusive && !queue.certain) {
                queue.owner = get_owner(api, queue.key);
            }
        }
        for (auto& queue : deleted_with(closed, all, std::move(candidates))) {
            if (auto const depth = topology::get_depth(api, vhost, queue.key.second)) {
                queue.messages = depth->total;
                queues.push_back(std::move(queue));
            }
        }
    }
    return queues;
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
