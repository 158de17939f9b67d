#pragma once

#include "runner/runner.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::cmd {

/// The way to the cluster's nodes themselves: of a cluster that `rmqha cluster up` made, unless --runner-kind or the
/// like says otherwise, to its processes; else to the hosts of the settings' nodes. Reaches nobody yet. Throws Error:
/// usage or config.
std::unique_ptr<runner::Runner> make_runner(session::Session& context);
/// The same for nodes that are called so, in the settings' order.
std::unique_ptr<runner::Runner> make_runner(session::Session& context, std::vector<std::string> const& names);

/// Whether make_runner() leads to a cluster that `rmqha cluster up` made: one that may be broken without being asked.
bool runs_local_cluster(session::Session& context);
/// Whether the context says how the nodes' hosts are reached.
bool has_runner(session::Session& context);
/// Whether it leads to pods of Kubernetes.
bool runs_in_pods(session::Session& context);

/// What the brokers themselves say of the context's nodes.
struct KnownNodes {
    std::vector<std::string> names; ///< Erlang names, in the settings' order
    std::set<std::string> serving;  ///< of these, those that take clients just now
    std::set<std::string> with_memory_alarm{};
    std::set<std::string> with_disk_alarm{};
};
/// By the settings, else by the word of the brokers and what `failover detect` has learnt before; where nobody tells,
/// as packages name a node. Throws Error(usage) when two would be called the same, and Interrupted.
KnownNodes known_nodes(session::Session& context);
/// Erlang name of the context's node that a user means: see base::resolve_node(). `names`: of the context's nodes.
/// Throws Error(data).
std::string known_node(session::Session& context, std::vector<std::string> const& names, std::string const& word);
/// The same, or a node that is not in the context yet, given by its Erlang name or its host. Throws Error(usage) for
/// what is no node name, or no node of a local cluster.
std::string known_or_new_node(session::Session& context, std::vector<std::string> const& names, std::string const& word);
/// The names alone: asks nobody when the settings have them.
std::vector<std::string> known_names(session::Session& context);

} // namespace rmqha::cmd
