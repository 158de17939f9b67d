#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <map>
#include <set>

namespace rmqha::audit {
namespace {

constexpr std::size_t k_connections_many = 5; ///< fewer may be on one node by chance

bool speaks_amqp(management::ClientConnection const& connection)
{
    return connection.protocol.starts_with("AMQP");
}

using QueueKey = std::pair<std::string, std::string>; ///< vhost and name

/// Consumers that the broker pushes everything to, by queue. Those that acknowledge nothing want it so: no prefetch
/// would limit them.
std::map<QueueKey, std::size_t> unlimited_of(Facts const& facts)
{
    std::set<std::string> limited_channels;
    for (auto const& channel : *value_of(facts.channels)) {
        if (channel.global > 0U) {
            limited_channels.insert(channel.name);
        }
    }
    std::map<QueueKey, std::size_t> unlimited;
    for (auto const& consumer : *value_of(facts.consumers)) {
        if (consumer.acknowledges && consumer.prefetch == 0U && !limited_channels.contains(consumer.channel)) {
            ++unlimited[{consumer.vhost, consumer.queue}];
        }
    }
    return unlimited;
}

} // namespace

bool is_of_monitoring(management::ClientConnection const& connection)
{
    return connection.product == "rmqha" &&
           (connection.given_name.starts_with("rmqha monitor") || connection.given_name.starts_with("rmqha site") ||
            connection.given_name.starts_with("rmqha failover run"));
}

Findings connections_on_one_node(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-CONNECTIONS-ONE-NODE";
    if (auto const* const problem = problem_of(facts.connections)) {
        return {not_told(k_code, "connections", *problem)};
    }
    std::set<std::string> nodes;
    std::size_t count = 0;
    for (auto const& connection : *value_of(facts.connections)) {
        if (!connection.node.empty() && !is_of_monitoring(connection)) {
            nodes.insert(connection.node);
            ++count;
        }
    }
    if (nodes.size() != 1 || count < k_connections_many || facts.snapshot.running.size() < 2) {
        return {};
    }
    return {{k_code,
             Severity::warning,
             {*nodes.begin()},
             1,
             fmt::format("has all {} client connections: they are all lost at once if it fails", count),
             base::advice("give the clients the addresses of all nodes, or a load balancer ({})",
                          base::command("rmqha monitor serve --agent-listen"))}};
}

Findings heartbeat_off(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-HEARTBEAT-OFF";
    Findings findings;
    Seen off;
    for (auto const& environment : facts.environments) {
        if (environment.heartbeat == 0U) {
            off.add(environment.origin);
        }
    }
    if (!off.empty()) {
        findings.push_back(off.finding(k_code, Severity::warning,
                                       "heartbeat is 0: the broker does not ask its clients for heartbeats",
                                       "set heartbeat = 60 in rabbitmq.conf"));
    }
    if (auto const* const problem = problem_of(facts.connections)) {
        findings.push_back(not_told(k_code, "connections", *problem));
        return findings;
    }
    Seen seen;
    Seen unknown;
    for (auto const& connection : *value_of(facts.connections)) {
        if (!speaks_amqp(connection)) {
            continue;
        }
        auto label =
            fmt::format("connection \"{}\" of user \"{}\"",
                        connection.given_name.empty() ? connection.name : connection.given_name, connection.user);
        if (!connection.timeout) {
            unknown.add(std::move(label));
        } else if (*connection.timeout == 0) {
            seen.add(std::move(label));
        }
    }
    if (!seen.empty()) {
        findings.push_back(seen.finding(k_code, Severity::warning,
                                        "no heartbeat: if one side vanishes, the other may not notice for hours",
                                        "set the client's heartbeat to 10 to 60 seconds, not 0"));
    }
    if (!unknown.empty()) {
        findings.push_back(
            unknown.finding(k_code, Severity::unknown, "the broker does not report its heartbeat",
                            "try again: the heartbeat of a new connection is reported after a few seconds"));
    }
    return findings;
}

Findings prefetch_unlimited(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-PREFETCH";
    if (auto const* const problem = problem_of(facts.consumers)) {
        auto const& queues = facts.snapshot.queues;
        auto const is_short = [&](health::Queue const& one) { return one.messages && *one.messages <= facts.deep; };
        bool const is_moot =
            problem->kind == management::Problem::Kind::permission && queues && std::ranges::all_of(*queues, is_short);
        return is_moot ? Findings{} : Findings{not_told(k_code, "consumers", *problem)};
    }
    if (auto const* const problem = problem_of(facts.channels)) {
        return {not_told(k_code, "channels", *problem)};
    }
    auto const unlimited = unlimited_of(facts);
    if (unlimited.empty()) {
        return {};
    }
    if (!facts.snapshot.queues) {
        return {not_told(k_code, "the length of queues",
                         {management::Problem::Kind::failed, facts.snapshot.queues_source})};
    }
    std::map<QueueKey, std::optional<std::uint64_t>> depths;
    for (auto const& queue : *facts.snapshot.queues) {
        depths[{queue.vhost, queue.name}] = queue.messages;
    }
    Seen seen;
    Seen unknown;
    std::size_t consumers = 0;
    for (auto const& [key, count] : unlimited) {
        auto label = fmt::format("queue \"{}\" in vhost \"{}\"", key.second, key.first);
        auto const depth = depths.find(key);
        if (depth == depths.end()) {
            continue; // gone meanwhile, or just come
        }
        if (!depth->second) {
            unknown.add(std::move(label));
        } else if (*depth->second > facts.deep) {
            consumers += count;
            seen.add(std::move(label));
        }
    }
    Findings findings;
    if (!seen.empty()) {
        findings.push_back(
            seen.finding(k_code, Severity::warning,
                         fmt::format("more than {} messages, and {} without a prefetch limit: the broker pushes all "
                                     "messages to such a consumer, and redelivers them if it disconnects",
                                     base::format_count(facts.deep), base::counted(consumers, "consumer")),
                         "set a prefetch (basic.qos) of 10 to 300 in the client"));
    }
    if (!unknown.empty()) {
        findings.push_back(unknown.finding(k_code, Severity::unknown, "its length is not known",
                                           "see why: " + base::command("rmqha monitor status --explain")));
    }
    return findings;
}

} // namespace rmqha::audit
