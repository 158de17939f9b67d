#pragma once

#include "health/answers.hpp"
#include "health/witnesses.hpp"

#include <vector>

/// Streams take publishers and consumers only while their coordinator has a majority, whatever becomes of their own
/// replicas. It has a member on every node of the cluster, some of which come up to a minute after the node has joined;
/// one that was lost with its node's data stays lost.
///
/// Where it runs shows in the nodes' memory breakdown. Raft metrics do not help: those of RabbitMQ 3 do not name it,
/// and from 4.2 on there are none for a member that an older version created.
namespace rmqha::health {

/// Where there are streams, asks which nodes run a member. Nodes with many processes, for which that is expensive, are
/// asked only if the nodes' `checks` leave a doubt. Throws Interrupted.
void ask_for_stream_coordinator(Answers& answers, std::vector<NodeChecks> const& checks, Asker& asker);

/// The snapshot's nodes are known already. Pure.
StreamCoordinator stream_coordinator_of(Snapshot const& snapshot, Answers const& answers);

/// Whether the node's check says that the coordinator would lose its majority with one more member.
bool is_coordinator_critical(NodeChecks const& checks);

} // namespace rmqha::health
