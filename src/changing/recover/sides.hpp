#pragma once

#include "recover/decision.hpp"

// Nodes that have lost their data come back as a cluster of their own, or as members without replicas. They may be the
// majority: the cluster is where the data is. All of it is pure.
namespace rmqha::recover {

/// Nodes that serve, count each other as members, and have the same cluster ID. An empty node that has begun a cluster
/// may be taken over by the Khepri leader of its old one. It is a member then, but keeps the first entries of its own
/// Raft log in place of the cluster's: it has another cluster ID, and may lack users and queues.
using Side = std::vector<Node const*>;
std::vector<Side> sides_of(Facts const& facts);
std::vector<std::string> names_in(Side const& side);

/// Whether a node is no member for another one that serves. Then the ages of their data and their queues count.
bool is_divided(Facts const& facts);

/// Whether only their cluster IDs show which nodes have the cluster's data: they are divided, or one does not serve
/// whose files name no members, as with Khepri.
bool needs_cluster_ids(Facts const& facts);

/// A node that does not serve and is no member for `side`, if that began anew after it; else null. It waits in vain for
/// its peers like one that was removed.
Node const* older_outsider(Facts const& facts, Side const& side, Tried const& tried);

/// Nothing if the nodes are one cluster, or the steps for single nodes lose no data that only they have.
std::optional<Decision> step_for_sides(Facts const& facts, Wanted const& wanted, Tried const& tried);

/// A node that has lost its data can only join a cluster that has a majority without it. `keeper`: the side that has
/// the data, if there are several.
std::optional<Stuck> stuck_at_emptied_majority(Facts const& facts, Wanted const& wanted, Side const& keeper = {});

/// By Facts::census: for queues without a leader, most of whose members are lost.
std::optional<Stuck> stuck_at_lost_replicas(Facts const& facts);

} // namespace rmqha::recover
