#pragma once

#include "recover/rescue.hpp"

#include <string>
#include <vector>

// The steps of a rescue, with their commands. `facts` are those of all nodes, the lost ones too. All pure.
namespace rmqha::recover {

/// Lets survivors boot that wait for the lost nodes. With Mnesia, `latest` is the one that stopped last.
Step force_mnesia_boot(Facts const& facts, RescueOptions const& options, Node const& latest);
/// With Khepri, `metadata` is the plan for the metadata store.
Step force_khepri_boot(Facts const& facts, RescueOptions const& options, GroupPlan const& metadata);

/// Saves the mirrors of stopped survivors, through one that serves.
Step promote_mirrors(Facts const& facts, RescueOptions const& options, Node const& serving);

/// Deletes queues whose replicas are all on nodes that are down, through `node`.
std::vector<Command> delete_commands(std::vector<ReplicaGroup const*> const& queues, std::string const& node);

/// Whether a boot was forced; the data directories have then been copied.
bool was_forced(Tried const& tried);

/// All that is left to do once every survivor serves. Only the first, "give-up", asks.
std::vector<Step> rescue_steps(Facts const& facts, RescueOptions const& options, Tried const& tried);

/// The facts of the nodes that the cluster goes on with.
Facts survivors_in(Facts const& facts, RescueOptions const& options);

/// Has `ask` take the census of the survivors that run, through the one with the most recent metadata.
void ask_survivors(Facts const& facts, RescueOptions const& options,
                   std::function<void(std::vector<std::string> const&)> const& ask);

} // namespace rmqha::recover
