#pragma once

#include "health/answers.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::health {

/// What the node says it is, by any way; empty when it does not say.
std::string version_told(NodeAnswers const& answers);

/// Whether one takes connections and says nothing.
bool one_hangs(std::vector<NodeAnswers> const& nodes);
/// Why not to ask then what takes an answer of every node.
management::Problem kept_waiting();

/// Names of those that any node says run.
std::set<std::string> running_members(std::vector<NodeAnswers> const& nodes);

/// Erlang names of every member any node told of.
std::set<std::string> members_told(Answers const& answers);

/// The Erlang name of each configured node, in their order: as configured, as it said itself, else by the one member
/// with its host name, else, when one node and one member are left over, that one; else empty. Pure.
std::vector<std::string> names_of(Answers const& answers, std::set<std::string> const& members);

/// All nodes of the cluster, running or not, as the management API of those that answer has them. Given a `peer`, only
/// those count that have it among theirs: a node that was reset and not joined again is a cluster of its own.
management::Answer<std::set<std::string>> cluster_nodes(Answers const& answers, std::string const& peer = {});

/// Names of the nodes in a partition of Mnesia, without those that hang. It is reported once they have met again.
std::set<std::string> mnesia_partitioned(Snapshot const& snapshot);

/// Whether the cluster keeps its definitions in Khepri, else in Mnesia: a feature flag of RabbitMQ 3.13 to 4.2. Before,
/// where monitoring users may not see flags, there was no Khepri; from 4.3 on there is nothing else.
management::Answer<bool> khepri_of(Answers const& answers);

/// Whether lists of queues may have members online that have died, or have no vote: from RabbitMQ 3.13 on. So it is
/// when no node tells its version.
bool may_list_the_dead(Answers const& answers);

/// Queues of the nodes that count theirs, whether the user may see them or not.
std::uint64_t queues_counted(Answers const& answers);

/// Calls each configured node that does not say its name as `names` does, by "host:port".
void recall_names(Answers& answers, std::map<std::string, std::string> const& names);

/// Keeps in `names` how the configured nodes of `snapshot` are called, for recall_names() later.
void remember_names(std::map<std::string, std::string>& names, Snapshot const& snapshot);

} // namespace rmqha::health
