#pragma once

#include "runner/runner.hpp"

#include "config/settings.hpp"

#include <string>

namespace rmqha::config {
class Configuration;
}
namespace rmqha::tunnel {
class SshMasters;
}

namespace rmqha::runner {

/// The nodes of a cluster that `rmqha cluster up` made. Throws Error(usage) naming the clusters there are.
std::unique_ptr<Runner> make_cluster_runner(std::string const& cluster);

/// How the user starts and stops nodes, in place of systemd; see parse_words(). {node} and {host} stand for the node's.
struct OwnCommands {
    std::string start; ///< ends once the node is starting; empty: systemd does it
    std::string stop;  ///< empty: a signal does, when there is a `start`
};

/// Nodes on hosts of their own, or on this one: with systemd, as packages install them, or with commands of the user's.
/// Throws Error(usage) when those are of no use. Without `masters`, it has ssh connections of its own.
std::unique_ptr<Runner> make_host_runner(config::Settings const& settings, OwnCommands const& own = {},
                                         std::shared_ptr<tunnel::SshMasters> masters = {});

/// Those of the whole program: a command may make several runners.
std::shared_ptr<tunnel::SshMasters> shared_ssh_masters();

/// Whether the settings say how the nodes' hosts, containers or pods are reached.
bool is_configured(config::RunnerSettings const& settings);

/// How nodes that run in containers are found. A name may have {node} and {host} for the node's, and is the first part of
/// its host's name when it is empty: "mq-0" for rabbit@mq-0.mq-nodes.
struct Containers {
    enum class Tool { docker, kubectl };
    Tool tool = Tool::docker;
    std::string container{};  ///< with kubectl: within the pod; empty: the pod's first
    std::string pod{};        ///< for kubectl
    std::string name_space{}; ///< of the pods; empty: that of kubectl's own configuration
    std::string context{};    ///< of docker or kubectl; empty: the tool's current one
    std::string log_folder{}; ///< in the container; empty: where the node's start banner says
    std::string home = "/var/lib/rabbitmq";
    bool sudo = false; ///< run the tool by sudo, on this host
    std::function<void(std::string const&)> warn{}; ///< once for each node in which a tool is not started; may be null
};

/// As the runner's settings have them, for this tool.
Containers containers_of(config::Configuration& configuration, Containers::Tool tool);
/// Whether the nodes are reached by port-forwards to their pods.
bool forwards_to_pods(config::Configuration& configuration);

/// Nodes that docker or kubectl leads to.
std::unique_ptr<Runner> make_container_runner(Containers const& containers);

/// The settings' nodes by their Erlang names: as given there, else as packages name them, rabbit@ and their host.
/// Throws Error(usage) when that makes two of them one.
std::vector<std::string> node_names(config::Settings const& settings);

} // namespace rmqha::runner
