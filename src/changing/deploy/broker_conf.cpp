#include "deploy/broker_conf.hpp"

#include "deploy/template.hpp"
#include "release/features.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace rmqha::deploy {
namespace {

using release::Series;

constexpr std::string_view k_conf =
    R"(# rabbitmq.conf of all nodes of %name%. See https://www.rabbitmq.com/docs/configure

# A new node, or one that lost its disk, finds the others here and joins them.
%peers%
# New nodes search for 2 minutes before one starts a cluster of its own, since others may take longer to start.
cluster_formation.discovery_retry_limit = 60
cluster_formation.discovery_retry_interval = 2000

%partitions%
%queues%

%memory%
)";

constexpr std::string_view k_partitions =
    R"(# In a network partition, nodes without a majority stop serving: no two sides accept different changes.
cluster_partition_handling = pause_minority

)";

constexpr std::string_view k_leaders =
    R"(# Spread the leaders of new queues over the nodes, instead of putting them where the client is connected.
queue_leader_locator = balanced
)";

constexpr std::string_view k_queue_type = R"(# Clients that declare a queue without a type get a replicated one.
default_queue_type = quorum
)";

constexpr std::string_view k_host_memory = R"(# Publishers are blocked before the node runs out of memory or disk space.
vm_memory_high_watermark.relative = 0.6
# The default of 50 MB is gone before anybody notices. Here it is as much as the host has memory.
disk_free_limit.relative = 1.0
)";

constexpr std::string_view k_own_memory =
    R"(# Publishers are blocked before the node runs out of memory: at 60 % of the %limit% MiB that it may take. It would
# otherwise go by the memory of the host.
vm_memory_high_watermark.absolute = %mark%MiB
)";

constexpr std::string_view k_disk =
    R"(# Publishers are blocked before the disk is full. The default limit of 50 MB is gone before anybody notices.
disk_free_limit.absolute = %limit%MiB
)";

constexpr std::string_view k_monitor_user =
    R"(# For rmqha monitor serve. It is given a permission in each new vhost that lets it see queues, and use none.
default_users.monitor.password = %password%
default_users.monitor.tags = monitoring
default_users.monitor.vhost_pattern = .*
default_users.monitor.configure = ^$
default_users.monitor.write = ^$
default_users.monitor.read = ^$
)";

std::string memory_settings(Cluster const& cluster)
{
    if (!cluster.memory) {
        return std::string(k_host_memory);
    }
    auto const limit = *cluster.memory / k_mebibyte;
    return filled(k_own_memory, {{"limit", std::to_string(limit)}, {"mark", std::to_string(limit * 6 / 10)}}) +
           disk_setting(cluster);
}

} // namespace

std::vector<std::pair<std::string, std::string>> peer_settings(std::vector<std::string> const& nodes,
                                                               release::Version const& version)
{
    std::vector<std::pair<std::string, std::string>> settings{
        {"cluster_formation.peer_discovery_backend", "classic_config"}};
    for (std::size_t i = 0; i < nodes.size(); ++i) {
        settings.emplace_back(fmt::format("cluster_formation.classic_config.nodes.{}", i + 1), nodes[i]);
    }
    if (release::has(version, release::Feature::cluster_size_hint)) {
        settings.emplace_back("cluster_formation.target_cluster_size_hint", std::to_string(nodes.size()));
    }
    return settings;
}

bool handles_partitions(Series series)
{
    return release::has(release::Version{series}, release::Feature::mnesia);
}

std::string broker_conf(Cluster const& cluster)
{
    std::vector<std::string> nodes;
    nodes.reserve(cluster.hosts.size());
    for (auto const& host : cluster.hosts) {
        nodes.push_back("rabbit@" + host);
    }
    std::string peers;
    for (auto const& [key, value] : peer_settings(nodes, cluster.version())) {
        peers += fmt::format("{} = {}\n", key, value);
    }
    return filled(k_conf, {{"name", cluster.name},
                           {"peers", without_last_line_end(peers)},
                           {"partitions",
                            handles_partitions(cluster.series) ? without_last_line_end(std::string(k_partitions)) : ""},
                           {"queues", without_last_line_end(queue_settings(cluster))},
                           {"memory", without_last_line_end(memory_settings(cluster))}});
}

std::string queue_settings(Cluster const& cluster)
{
    bool const has_default = release::has(release::Version{cluster.series}, release::Feature::node_default_queue_type);
    return std::string(k_leaders) + (has_default ? std::string(k_queue_type) : "");
}

std::string disk_setting(Cluster const& cluster)
{
    return filled(k_disk, {{"limit", std::to_string(cluster.memory.value_or(0) / k_mebibyte)}});
}

std::string enabled_plugins(Cluster const& cluster)
{
    std::vector<std::string> names{"rabbitmq_management", "rabbitmq_prometheus"};
    names.insert(names.end(), cluster.plugins.begin(), cluster.plugins.end());
    return fmt::format("[{}].\n", fmt::join(names, ","));
}

std::string administrator_conf(Secrets const& secrets)
{
    return fmt::format(
        "# The first user of a new cluster. Later changes here have no effect.\n"
        "default_user = admin\n"
        "default_pass = {}\n{}",
        secrets.password,
        secrets.monitor_password.empty() ? "" : filled(k_monitor_user, {{"password", secrets.monitor_password}}));
}

} // namespace rmqha::deploy
