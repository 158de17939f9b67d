#include "migration/facts.hpp"

#include "base/json.hpp"
#include "management/clients.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::migration {

using management::Answer;
using nlohmann::json;

namespace {

Subscriber subscriber_of(json const& item)
{
    auto const consumer = management::consumer_in(item);
    return {.vhost = consumer.vhost,
            .queue = consumer.queue,
            .user = consumer.user,
            .channel = consumer.channel,
            .client = {},
            .exclusive = consumer.exclusive,
            .cancels_on_failover = consumer.cancels_on_failover,
            .prefetch = consumer.prefetch,
            .application = topology::application_of({.consumer_tag = management::text(item, "consumer_tag")})};
}

/// Null unless the answer is a JSON object.
json object_of(http::Result const& result)
{
    if (management::problem_in(result)) {
        return nullptr;
    }
    auto object = base::parsed_json<json>(std::get<http::Response>(result).body);
    return object.is_object() ? object : nullptr;
}

} // namespace

std::string name_of(Subscriber const& subscriber)
{
    auto const address = subscriber.channel.substr(0, subscriber.channel.find(" -> "));
    return fmt::format("{}@{}{}", subscriber.user, address,
                       subscriber.client.empty() ? "" : " (" + subscriber.client + ")");
}

Answer<std::map<std::string, std::uint64_t>> read_messages(http::Result const& queues)
{
    std::map<std::string, std::uint64_t> messages;
    auto const problem = management::for_each_item(queues, [&](json const& queue) {
        auto const state = management::text(queue, "state");
        auto const count = management::number(queue, "messages");
        if (count && state != "down" && state != "crashed" && state != "stopped") {
            messages[management::text(queue, "name")] = *count;
        }
    });
    if (problem) {
        return *problem;
    }
    return messages;
}

std::map<std::string, std::uint64_t> read_bytes(http::Result const& queues)
{
    std::map<std::string, std::uint64_t> bytes;
    management::for_each_item(queues, [&](json const& queue) {
        if (auto const size = management::number(queue, "message_bytes")) {
            bytes[management::text(queue, "name")] = *size;
        }
    });
    return bytes;
}

Answer<std::vector<Subscriber>> read_subscribers(http::Result const& consumers, http::Result const& channels,
                                                 http::Result const& connections)
{
    auto answer = management::list_of<Subscriber>(consumers, subscriber_of);
    auto const limits = management::read_channels(channels);
    auto const clients = management::read_connections(connections);
    if (auto const* const problem = management::problem_of(limits)) {
        return *problem;
    }
    if (auto const* const problem = management::problem_of(clients)) {
        return *problem;
    }
    std::map<std::string, base::Told<bool>> limited;
    for (auto const& channel : *management::value_of(limits)) {
        if (channel.global) {
            limited[channel.name] = *channel.global > 0;
        }
    }
    std::map<std::string, topology::ClientMarks> marks;
    for (auto const& connection : *management::value_of(clients)) {
        marks[connection.name] = {
            .product = connection.product, .name = connection.given_name, .client_api = connection.client_api};
    }
    if (auto* const list = std::get_if<std::vector<Subscriber>>(&answer)) {
        for (auto& one : *list) {
            one.global_prefetch = limited[one.channel];
            auto const& client = marks[one.channel.substr(0, one.channel.rfind(" ("))];
            one.client = client.name;
            one.application = one.application != nullptr ? one.application : topology::application_of(client);
        }
        std::ranges::stable_sort(*list, {}, &Subscriber::queue);
    }
    return answer;
}

Answer<Links> read_links(http::Result const& shovels, http::Result const& upstreams)
{
    Links links;
    auto const of_shovels = management::for_each_item(shovels, [&](json const& shovel) {
        auto const name = management::text(shovel, "name");
        links.names.insert(fmt::format("shovel \"{}\"", name));
        for (auto const* const key : {"src-queue", "dest-queue"}) {
            if (auto const queue = management::text(management::object_in(shovel, "value"), key); !queue.empty()) {
                links.shovel_queues.emplace(queue, name);
            }
        }
    });
    auto const of_upstreams = management::for_each_item(upstreams, [&](json const& upstream) {
        links.names.insert(fmt::format("federation upstream \"{}\"", management::text(upstream, "name")));
    });
    for (auto const& problem : {of_shovels, of_upstreams}) {
        if (problem && problem->kind != management::Problem::Kind::not_supported) {
            return *problem;
        }
    }
    return links;
}

std::string read_default_queue_type(http::Result const& vhosts, http::Result const& overview, std::string const& vhost)
{
    std::string type;
    management::for_each_item(vhosts, [&](json const& one) {
        if (management::text(one, "name") == vhost) {
            type = management::text(one, "default_queue_type");
        }
    });
    if (!type.empty() && type != "undefined") {
        return type;
    }
    auto const node = object_of(overview);
    return node.is_null() ? "" : management::text(node, "default_queue_type");
}

std::size_t read_node_count(http::Result const& overview)
{
    std::set<std::string> nodes;
    auto const object = object_of(overview);
    if (auto const* const listeners = management::member(object, "listeners")) {
        for (auto const& listener : *listeners) {
            nodes.insert(management::text(listener, "node"));
        }
    }
    return std::max<std::size_t>(nodes.size(), 1);
}

base::Told<std::uint64_t> read_default_exchange_use(http::Result const& exchange, http::Result const& overview,
                                                    http::Result const& connections)
{
    auto const statistics = object_of(exchange);
    auto const node = object_of(overview);
    if (statistics.is_null() || node.is_null()) {
        return std::nullopt;
    }
    auto const mode = management::text(node, "rates_mode");
    auto const clients = management::read_connections(connections);
    if ((mode != "basic" && mode != "detailed") || management::truth(node, "disable_stats") == true ||
        management::value_of(clients) == nullptr ||
        std::ranges::any_of(*management::value_of(clients), &management::ClientConnection::uses_amqp10)) {
        return std::nullopt;
    }
    return management::number(management::object_in(statistics, "message_stats"), "publish_out").lower_bound();
}

std::optional<std::uint64_t> read_limit(http::Result const& limits, char const* name)
{
    std::optional<std::uint64_t> most;
    management::for_each_item(limits, [&](json const& item) {
        if (auto const limit = management::number(management::object_in(item, "value"), name)) {
            most = *limit;
        }
    });
    return most;
}

std::vector<std::string> read_holders(http::Result const& channels)
{
    std::set<std::string> holders;
    management::for_each_item(channels, [&](json const& channel) {
        if (management::number(channel, "messages_unacknowledged") > std::uint64_t{0}) {
            holders.insert(
                name_of({.user = management::text(channel, "user"), .channel = management::text(channel, "name")}));
        }
    });
    return {holders.begin(), holders.end()};
}

} // namespace rmqha::migration
