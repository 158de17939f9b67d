#include "usage/collect.hpp"

#include "base/json.hpp"
#include "base/units.hpp"
#include "flow/phrases.hpp"
#include "management/clients.hpp"
#include "management/counter.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "management/request.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::usage {
namespace {

using management::k_most_listed;
using management::number;
using management::object_in;
using management::text;
using nlohmann::json;

constexpr char const* k_queue_sizes =
    "/api/queues?columns=vhost,name,type,node,members,slave_nodes,memory,messages_ready,messages_unacknowledged,"
    "message_bytes,message_bytes_ram,segments,consumers,message_stats.publish_details,message_stats.deliver_get_"
    "details";
constexpr char const* k_connection_loads =
    "/api/connections?columns=user,peer_host,node,channels,recv_oct_details,send_oct_details";
constexpr char const* k_open_connections = "/api/connections?disable_stats=true";

json body_of(http::Result const& result)
{
    return management::problem_in(result) ? json() : base::parsed_json<json>(std::get<http::Response>(result).body);
}

Queue queue_in(json const& item)
{
    auto const& statistics = object_in(item, "message_stats");
    Queue queue{.key = {text(item, "vhost"), text(item, "name")},
                .type = text(item, "type"),
                .leader = text(item, "node"),
                .nodes = {text(item, "node")},
                .memory = number(item, "memory"),
                .ready = number(item, "messages_ready"),
                .unacknowledged = number(item, "messages_unacknowledged"),
                .bytes = number(item, "message_bytes"),
                .ram_bytes = number(item, "message_bytes_ram"),
                .segments = number(item, "segments"),
                .consumers = number(item, "consumers"),
                .published = management::counter_in(statistics, "publish").rate,
                .delivered = management::counter_in(statistics, "deliver_get").rate};
    for (auto const* const key : {"members", "slave_nodes"}) {
        auto const nodes = management::texts(item, key);
        queue.nodes.insert(nodes.known().begin(), nodes.known().end());
    }
    return queue;
}

class Collector {
public:
    explicit Collector(flow::Ask const& ask) : m_ask(ask) {}

    Facts collect(std::set<std::string> const& nodes)
    {
        auto const first = m_ask({management::path::k_nodes, management::path::k_client_totals});
        add_nodes(first.front());
        for (auto& node : m_facts.nodes) {
            if (node.running && (nodes.empty() || nodes.contains(node.name))) {
                add_memory(node);
            }
        }
        auto const totals = management::read_client_totals(first.back());
        m_facts.has_all_queues = !note("queues and connections", problem_of(totals));
        if (m_facts.has_all_queues) {
            auto const overview = body_of(first.back());
            m_facts.version = text(overview, "rabbitmq_version");
            m_facts.connections = value_of(totals)->connections;
            m_facts.opened = value_of(totals)->opened;
            m_facts.has_all_queues =
                list("queues", number(object_in(overview, "object_totals"), "queues"), k_queue_sizes,
                     [&](json const& item) { m_facts.queues.push_back(queue_in(item)); });
            add_clients(value_of(totals)->connections);
        }
        return std::move(m_facts);
    }

private:
    /// Returns whether there is a problem.
    bool note(std::string const& what, management::Problem const* problem)
    {
        if (problem != nullptr) {
            m_facts.gaps.push_back(fmt::format("{}: {}", what, problem->reason));
        }
        return problem != nullptr;
    }

    /// Returns whether it got them all.
    bool list(char const* what, base::Told<std::uint64_t> count, char const* path,
              std::function<void(json const&)> const& take)
    {
        if (count > k_most_listed) {
            m_facts.gaps.push_back(
                fmt::format("{0}: {1} are too many to list safely", what, base::format_count(*count)));
            return false;
        }
        auto const problem = management::for_each_item(m_ask({path}).front(), take);
        return !note(what, problem ? &*problem : nullptr);
    }

    void add_nodes(http::Result const& result)
    {
        auto const answer = management::read_nodes(result);
        if (note("nodes", problem_of(answer))) {
            return;
        }
        for (auto const& node : *value_of(answer)) {
            m_facts.nodes.push_back({node.name, node.running, node.memory_used, node.memory_limit, node.disk_free,
                                     node.disk_limit, node.fds_used, node.fds_total});
            if (!node.running) {
                m_facts.gaps.push_back(node.name + ": not running");
            }
        }
    }

    void add_memory(Node& node)
    {
        auto const result = m_ask({management::memory_path(node.name)}).front();
        auto const body = body_of(result);
        for (auto const& [category, bytes] : object_in(body, "memory").items()) {
            if (bytes.is_number_unsigned()) {
                node.memory[category] = bytes.get<std::uint64_t>();
            }
        }
        if (node.memory.empty()) {
            auto const problem = management::problem_in(result).value_or(management::unreadable("a memory breakdown"));
            note("memory of " + node.name, &problem);
        }
    }

    void add_clients(base::Told<std::uint64_t> count)
    {
        std::map<std::array<std::string, 3>, Client> clients;
        list("connections", count, k_connection_loads, [&](json const& item) {
            Client const who{text(item, "user"), text(item, "peer_host"), text(item, "node")};
            if (who.host.empty()) { // a shovel's or a link's, within the node
                return;
            }
            auto& client = clients.try_emplace({who.user, who.host, who.node}, who).first->second;
            ++client.connections;
            if (auto const channels = number(item, "channels")) {
                client.channels = client.channels.lower_bound() + *channels;
            }
            client.received += management::counter_in(item, "recv_oct").rate;
            client.sent += management::counter_in(item, "send_oct").rate;
        });
        for (auto& entry : clients) {
            m_facts.clients.push_back(std::move(entry.second));
        }
    }

    flow::Ask const& m_ask;
    Facts m_facts;
};

} // namespace

Facts collect(flow::Ask const& ask, std::set<std::string> const& nodes)
{
    return Collector(ask).collect(nodes);
}

std::optional<Client> find_churn(flow::Ask const& ask, base::Told<std::uint64_t> connections)
{
    constexpr std::uint64_t k_least_seen = 3;
    constexpr std::uint64_t k_enough_seen = 10;
    if (!connections || *connections > k_most_listed) {
        return std::nullopt;
    }
    // Together they cost the broker no more than five of the longest lists.
    auto const most_lists = std::min<std::uint64_t>(200, 5 * k_most_listed / (*connections + 1));
    auto const end = std::chrono::steady_clock::now() + std::chrono::seconds(2);
    std::set<std::string> known;
    std::map<std::pair<std::string, std::string>, std::uint64_t> opened;
    std::uint64_t all = 0;
    for (std::uint64_t round = 0; round < most_lists && all < k_enough_seen && std::chrono::steady_clock::now() < end;
         ++round) {
        auto const problem = management::for_each_item(ask({k_open_connections}).front(), [&](json const& item) {
            if (auto const name = text(item, "name"); known.insert(name).second && round > 0) {
                auto const address = flow::client_address(name);
                ++opened[{text(item, "user"), address.substr(0, address.rfind(':'))}];
                ++all;
            }
        });
        if (problem) {
            return std::nullopt;
        }
    }
    auto const most = std::ranges::max_element(opened, {}, [](auto const& entry) { return entry.second; });
    if (most == opened.end() || most->second < k_least_seen || 2 * most->second <= all) {
        return std::nullopt;
    }
    return Client{.user = most->first.first, .host = most->first.second, .connections = most->second};
}

} // namespace rmqha::usage
