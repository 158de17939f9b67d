#include "usage/causes.hpp"

#include "base/broker_tool.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "flow/phrases.hpp"
#include "release/features.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace rmqha::usage {
namespace {

constexpr std::uint64_t k_mebibyte = std::uint64_t{1} << 20U;
constexpr std::uint64_t k_least_family = 20;

/// The broker's categories of memory, as operators think of them.
enum class MemoryGroup {
    channels,
    connections,
    queues,
    logs,
    binaries,
    statistics,
    metadata,
    plugins,
    unused,
    runtime
};

std::string name_of(MemoryGroup group)
{
    constexpr std::array k_names{
        "channels",   "connections", "queues",  "quorum queue logs",    "binaries, mostly messages",
        "statistics", "metadata",    "plugins", "reserved, but unused", "code and runtime"};
    return k_names.at(static_cast<std::size_t>(group));
}

std::map<MemoryGroup, std::uint64_t> memory_by_group(Node const& node)
{
    using enum MemoryGroup;
    static constexpr auto k_groups =
        std::to_array<std::pair<std::string_view, MemoryGroup>>({{"connection_channels", channels},
                                                                 {"connection_", connections},
                                                                 {"queue_", queues},
                                                                 {"quorum_queue_", queues},
                                                                 {"stream_queue_", queues},
                                                                 {"msg_index", queues},
                                                                 {"quorum_ets", logs},
                                                                 {"binary", binaries},
                                                                 {"metrics", statistics},
                                                                 {"mgmt_db", statistics},
                                                                 {"mnesia", metadata},
                                                                 {"metadata_store", metadata},
                                                                 {"plugins", plugins},
                                                                 {"allocated_unused", unused},
                                                                 {"reserved_unallocated", unused}});
    std::map<MemoryGroup, std::uint64_t> groups;
    for (auto const& category : node.memory) {
        auto const* const found =
            std::ranges::find_if(k_groups, [&](auto const& one) { return category.first.starts_with(one.first); });
        groups[found == k_groups.end() ? runtime : found->second] += category.second;
    }
    return groups;
}

std::string title_of(Queue const& queue)
{
    return fmt::format(R"(queue "{}" in vhost "{}")", queue.key.second, queue.key.first);
}

/// What is on one node.
class Tenants {
public:
    Tenants(Facts const& facts, std::string node) : m_node(std::move(node))
    {
        for (auto const& queue : facts.queues) {
            if (queue.nodes.contains(m_node)) {
                queues.push_back(&queue);
            }
        }
        for (auto const& client : facts.clients) {
            if (client.node == m_node) {
                connections += client.connections;
                m_channels += client.channels.lower_bound();
                m_busiest = m_busiest == nullptr || weight(client) > weight(*m_busiest) ? &client : m_busiest;
            }
        }
    }

    Cause of_connections(std::uint64_t amount) const
    {
        Cause cause{"connections", amount, "connections and channels",
                    "close those that are not needed: " + base::command("rmqha client list")};
        if (m_busiest != nullptr) {
            cause.text = fmt::format(R"({} with {}; user "{}" on {} has {} and {})",
                                     base::counted(connections, "connection"), base::counted(m_channels, "channel"),
                                     m_busiest->user, m_busiest->host, base::format_count(m_busiest->connections),
                                     m_busiest->channels ? base::format_count(*m_busiest->channels) : "?");
            cause.remedy = "have that client close what it no longer needs; to close its connections now: " +
                           base::command("rmqha client close --of-user {}", m_busiest->user);
        }
        return cause;
    }

    Cause of_queues(std::uint64_t amount) const
    {
        Families families;
        for (auto const* const queue : queues) {
            families.add(*queue);
        }
        Cause cause{"queues", amount, base::counted(queues.size(), "queue"),
                    "delete those that are not needed, or add nodes: " + base::command("rmqha queue list")};
        if (auto const large = families.of_at_least(k_least_family); !large.empty()) {
            cause.text += fmt::format("; {} {} have no consumers", base::format_count(large.front().count),
                                      large.front().title());
            cause.remedy = large.front().remedy();
        }
        return cause;
    }

    base::Advice flush_command() const
    {
        return base::tool_line({"rabbitmqctl", "-n", m_node, "eval", std::string(erlang::k_flush_raft_log.text)});
    }

    base::Advice gc_command() const { return base::tool_line({"rabbitmqctl", "-n", m_node, "force_gc"}); }

    std::vector<Queue const*> queues;
    std::uint64_t connections = 0;

private:
    static std::uint64_t weight(Client const& client) { return client.connections + client.channels.lower_bound(); }

    std::string m_node;
    std::uint64_t m_channels = 0;
    Client const* m_busiest = nullptr;
};

/// What the ready, or the unacknowledged, messages of all queues take.
struct Messages {
    base::Told<std::uint64_t> Queue::*count = &Queue::ready;
    std::uint64_t processes = 0;
    std::uint64_t bodies = 0; ///< that may be in memory
    std::uint64_t most = 0;
    Queue const* largest = nullptr;

    void add(Queue const& queue)
    {
        auto const part = [&](base::Told<std::uint64_t> const& all) {
            return static_cast<std::uint64_t>(
                static_cast<double>(all.lower_bound()) * static_cast<double>((queue.*count).lower_bound()) /
                static_cast<double>(queue.ready.lower_bound() + queue.unacknowledged.lower_bound()));
        };
        // A classic queue keeps most of a backlog on disk alone, but what it has delivered may wait in the channel.
        auto const own = part(queue.type == "classic" && count == &Queue::ready ? queue.ram_bytes : queue.bytes);
        processes += part(queue.memory);
        bodies += own;
        if (queue.*count > 0U && own + part(queue.memory) >= most) {
            most = own + part(queue.memory);
            largest = &queue;
        }
    }
};

std::vector<Cause> largest_first(std::vector<Cause> causes, std::uint64_t least)
{
    std::erase_if(causes, [&](Cause const& cause) { return cause.amount < least; });
    std::ranges::stable_sort(causes, std::greater(), &Cause::amount);
    return causes;
}

} // namespace

std::vector<Share> memory_categories(Node const& node)
{
    std::vector<Share> shares;
    for (auto const& [group, bytes] : memory_by_group(node)) {
        shares.push_back({name_of(group), bytes});
    }
    std::ranges::stable_sort(shares, std::greater(), &Share::bytes);
    return shares;
}

std::vector<Cause> memory_causes(Facts const& facts, std::string const& node)
{
    constexpr std::uint64_t k_socket_buffer = std::uint64_t{128} << 10U;
    constexpr std::uint64_t k_idle_binaries = 24 * k_mebibyte; // of a node that does nothing
    auto const found = std::ranges::find(facts.nodes, node, &Node::name);
    if (found == facts.nodes.end() || found->memory.empty()) {
        return {};
    }
    auto memory = memory_by_group(*found);
    Tenants const tenants(facts, node);
    Messages ready{&Queue::ready};
    Messages held{&Queue::unacknowledged};
    for (auto const* const queue : tenants.queues) {
        if (queue->type != "stream" && (queue->ready > 0U || queue->unacknowledged > 0U)) {
            ready.add(*queue);
            held.add(*queue);
        }
    }
    auto const taker = [](std::uint64_t pool) {
        return [pool](std::uint64_t wanted) mutable {
            auto const taken = std::min(wanted, pool);
            pool -= taken;
            return taken;
        };
    };
    auto binaries = taker(memory[MemoryGroup::binaries] + memory[MemoryGroup::logs]);
    auto processes = taker(memory[MemoryGroup::queues]);
    auto const then_flush = [&](Queue const& queue) {
        return queue.type == "quorum" ? "; then free its log: " + tenants.flush_command() : "";
    };
    std::vector<Cause> causes;
    if (auto const* const queue = held.largest) {
        causes.push_back(
            {"unacknowledged", binaries(held.bodies) + processes(held.processes),
             fmt::format("unacknowledged messages, such as {} of {}", base::format_count(*queue->unacknowledged),
                         title_of(*queue)),
             "have its consumers acknowledge, with a lower prefetch; to take the messages back now: " +
                 base::command("rmqha client close --vhost {} --queue {}", queue->key.first, queue->key.second) +
                 then_flush(*queue)});
    }
    if (auto const* const queue = ready.largest) {
        causes.push_back(
            {"backlog", binaries(ready.bodies) + processes(ready.processes),
             fmt::format("a backlog, such as {} in {}", base::counted(*queue->ready, "message"), title_of(*queue)),
             "consume its messages, or save them and purge it: " +
                 flow::queue_command("rmqha queue purge --save FILE", queue->key) + then_flush(*queue)});
    }
    causes.push_back(tenants.of_connections(memory[MemoryGroup::connections] + memory[MemoryGroup::channels] +
                                            binaries(tenants.connections * k_socket_buffer)));
    // The collector of statistics keeps what it had of deleted queues as garbage, for minutes.
    causes.emplace_back(tenants.of_queues(processes(UINT64_MAX))).remedy +=
        "; then free their memory: " + tenants.gc_command();
    binaries(k_idle_binaries);
    auto const rest = binaries(UINT64_MAX);
    if (std::ranges::count(tenants.queues, "quorum", &Queue::type) > 0 &&
        release::has(facts.version, release::Feature::wal_keeps_consumed)) {
        causes.push_back({"write-ahead-log", rest,
                          "the write-ahead log of quorum queues, which keeps consumed messages until it is full",
                          "set raft.wal_max_size_bytes in rabbitmq.conf to a quarter of the memory limit or less; to "
                          "flush it now: " +
                              tenants.flush_command()});
    } else if (facts.has_all_queues) {
        causes.push_back({"binaries", rest, "binaries that no queue accounts for", tenants.gc_command()});
    }
    return largest_first(std::move(causes), 4 * k_mebibyte);
}

std::vector<Cause> descriptor_causes(Facts const& facts, std::string const& node)
{
    constexpr std::uint64_t k_of_runtime = 50;
    auto const found = std::ranges::find(facts.nodes, node, &Node::name);
    if (found == facts.nodes.end() || !found->fds_used) {
        return {};
    }
    Tenants const tenants(facts, node);
    auto const files = *found->fds_used - std::min(*found->fds_used, tenants.connections + k_of_runtime);
    auto causes = largest_first(
        {tenants.of_connections(tenants.connections), tenants.of_queues(tenants.queues.empty() ? 0 : files)},
        k_least_family);
    for (auto& cause : causes) {
        cause.remedy = "raise the limit of open files (LimitNOFILE with systemd), or " + cause.remedy;
    }
    return causes;
}

std::uint64_t disk_bytes(Queue const& queue)
{
    constexpr std::uint64_t k_default_segment = 500'000'000;
    return queue.type == "stream" ? (std::max<std::uint64_t>(queue.segments.lower_bound(), 1) - 1) * k_default_segment
                                  : queue.bytes.lower_bound();
}

std::vector<Family> unused_families(Facts const& facts)
{
    Families families;
    for (auto const& queue : facts.queues) {
        families.add(queue);
    }
    return families.of_at_least(k_least_family);
}

} // namespace rmqha::usage
