#pragma once

#include "deploy/cluster.hpp"
#include "deploy/zones.hpp"

#include <string_view>

namespace rmqha::deploy {

/// Docker Compose, all nodes on one host.
struct Compose {
    Cluster cluster;
    std::string monitor_image;  ///< that has rmqha, for "monitor serve"; empty: none
    std::string tool_context{}; ///< of docker, for rmqha.toml; empty: none is named there
};
/// The names of its containers, which are hosts to each other.
std::vector<std::string> compose_hosts(std::string const& name, int nodes);
std::vector<File> files_of(Compose const& wanted, Secrets const& secrets);

struct Kubernetes {
    Cluster cluster;
    std::string name_space;
    std::uint64_t disk = 0;         ///< bytes of each node's volume
    std::string storage_class;      ///< empty: the default one
    std::vector<std::string> zones; ///< values of topology.kubernetes.io/zone; empty: anywhere
    std::string monitor_image;      ///< as above
    std::string tool_context{};     ///< of kubectl, as above
};
/// The pods' names as they see each other.
std::vector<std::string> kubernetes_hosts(std::string const& name, std::string const& name_space, int nodes);
std::vector<File> files_of(Kubernetes const& wanted, Secrets const& secrets);
/// What a secrets.yaml of these holds. What it lacks is empty.
Secrets secrets_in(std::string_view secrets_yaml);
/// The same files for RabbitMQ's Cluster Operator, which makes the secrets itself.
std::vector<File> files_for_operator(Kubernetes const& wanted);

/// Hosts with Debian's or RabbitMQ's own package, under systemd.
std::vector<File> files_for_systemd(Cluster const& cluster, Secrets const& secrets);

/// haproxy.cfg from the example that is installed with rmqha, with these hosts.
File haproxy_file(std::string_view example, std::vector<std::string> const& hosts);

struct Firewall {
    std::vector<std::string> nodes;     ///< addresses, or networks as 10.0.0.0/24
    std::vector<std::string> clients;   ///< who may connect; empty: everybody
    std::vector<std::string> operators; ///< who may use the management API and read metrics, besides the nodes
};
/// Rules for nftables, the same on every node.
File firewall_file(Firewall const& wanted);

} // namespace rmqha::deploy
