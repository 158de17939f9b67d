#pragma once

#include "health/asker.hpp"
#include "management/queue_checks.hpp"

#include <optional>
#include <vector>

/// Who takes part in quorum queues and streams. From RabbitMQ 3.13 on, lists of queues have all members online whose
/// nodes run, also those that have died there or have no vote. So the broker's own checks are asked too, and where they
/// object to a queue that the list has well, its members themselves.
namespace rmqha::health {

/// What a node's own checks object to.
struct NodeChecks {
    std::optional<management::Answer<management::QueueCheck>> critical;       ///< queues that need the node
    std::optional<management::Answer<management::QueueCheck>> without_leader; ///< as far as it has a member of them
};

/// Whether it is safe to ask this node for its checks. They connect it to each of its members. If one has come back
/// empty as a cluster of its own, the old leaders then overwrite its quorum queues. So each member must be connected
/// already, or be seen to take no connections. Pure.
bool may_run_checks(Answers const& answers, NodeAnswers const& node);

/// Corrects the quorum queues of `answers`, whose nodes' `checks` are in the same order: `online` has members that take
/// part and have a vote, and is not told where nobody but the list has it; one without an elected leader is down, and
/// has none. Also completes the nodes' Raft metrics, where these were asked for. Asks nothing else while all is well,
/// and no more than some hundred queues one by one. Throws Interrupted.
void hear_members(Answers& answers, std::vector<NodeChecks> const& checks, Asker& asker);

} // namespace rmqha::health
