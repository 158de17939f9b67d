#pragma once

#include "recover/decision.hpp"

// The queues that a step costs messages. They follow from its commands, so that no rule can leave them out. All pure.
namespace rmqha::recover {

using Loss = procedure::LostQueue::Loss;

procedure::LostQueue lost_queue(ReplicaGroup const& queue, std::string const& node, Loss loss);

/// Step::loss for a node that begins anew because its data directory is missing.
std::string loss_of_missing_data(std::string const& node);

/// A `forget_cluster_node` among the commands of a step.
struct Removal {
    std::string node;
    std::string peer;     ///< that runs the command
    std::ptrdiff_t place; ///< of the command
};
std::optional<Removal> removal_in(Step const& step);

/// The queues that the removal of this node deletes.
std::vector<ReplicaGroup const*> queues_only_on(Census const& census, std::string const& node);

/// Names what else only that node has. Its clients can add more until it stops, so this goes without a count.
void add_delayed_messages(Step& step, std::string const& node, Census const& census);

/// Names its queues and those messages, and adds the commands that declare them again.
void add_removed_queues(Step& step, Removal const& removal, Census const& census);

/// Names the queues that only a node has whose data the step discards: one that is separate, was removed, or loses a
/// partition.
void add_discarded_queues(Step& step, Facts const& facts);

/// The step with all its losses; or why it must not be taken, if they are not known or a majority would be lost.
Decision with_losses(Step step, Facts const& facts);

} // namespace rmqha::recover
