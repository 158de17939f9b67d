#pragma once

#include "orchestrator/facts.hpp"

// Command lines for a person to paste: rmqha itself changes no StatefulSet, and deletes no claim. All need Facts::set,
// and are pure.
namespace rmqha::orchestrator {

using Lines = std::vector<std::string>;

/// Makes the set want the pods of all its nodes.
Lines scale_up(Facts const& facts);

/// The policy cannot be changed, so the set is created again around its pods and claims.
Lines make_parallel(Facts const& facts);

/// Ends the preStop hooks of these nodes' pods, by stopping the nodes.
Lines end_hooks(Facts const& facts, std::vector<std::string> const& nodes);

/// Sends clients only to the pod of this node, and not to one that has formed an empty cluster.
Lines send_clients_to(Facts const& facts, std::string const& node);

/// Sends clients to no pod. Empty if no Service needs it.
Lines keep_clients_away(Facts const& facts);

/// Lets the pod of this node become ready without its peers, until its container restarts. Empty if it needs nothing.
Lines pass_startup_probe(Facts const& facts, std::string const& node);

/// For the clients that are connected to these nodes already, which need not have a pod in the set.
Lines close_connections(Facts const& facts, std::vector<std::string> const& nodes);

/// Removes the pods of all other nodes, and then sends clients to one pod that is left. The claims stay. Empty if the
/// ordinals of these have a gap.
Lines keep_only(Facts const& facts, std::vector<std::string> const& nodes);

/// Gives these nodes, whose pods are not wanted, empty volumes and pods.
Lines return_empty(Facts const& facts, std::vector<std::string> const& nodes);

/// Undoes send_clients_to() and keep_clients_away(). Empty if no Service needs it.
Lines send_clients_to_all(Facts const& facts);

/// Undoes the first line of the remedies that change a set of the Cluster Operator. Empty for another set.
Lines resume_operator(Facts const& facts);

/// "ConfigMap mq-config", for where the nodes' rabbitmq.conf comes from; empty if that is not known.
std::string home_of_settings(Facts const& facts);

/// The lines, each indented on a line of its own.
std::string shown(Lines const& lines);

} // namespace rmqha::orchestrator
