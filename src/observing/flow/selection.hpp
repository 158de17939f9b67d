#pragma once

#include "flow/behaviors.hpp"
#include "flow/collect.hpp"

namespace rmqha::flow {

/// What decides which queues need a closer look; it must outlive the call.
struct SelectionBasis {
    Cluster const& cluster;
    History const& history;
    Thresholds const& thresholds;
    Request const& request;
    bool has_new_drops = false;    ///< at a delivery limit
    std::set<QueueKey> suspects{}; ///< see suspects_among()
};

/// The queues whose statistics can show a problem, the most urgent first. Asks nothing.
std::vector<Queue> queues_to_examine(SelectionBasis const& basis, Behaviors& behaviors);

/// The first node with a replica of the queue that is short of disk space; empty if there is none.
std::string node_short_of_disk(management::Queue const& queue, Cluster const& cluster);

} // namespace rmqha::flow
