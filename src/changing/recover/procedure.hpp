#pragma once

#include "procedure/procedure.hpp"
#include "recover/inventory_file.hpp"
#include "recover/lookout.hpp"

namespace rmqha::recover {

struct Outcome : procedure::Outcome {
    Facts facts;                            ///< at the end
    std::vector<ReplicaGroup> emptied{};    ///< queues whose only replica is on a node that came back without its data
    std::optional<Comparison> comparison{}; ///< if steps were taken, and came to a good end
};

/// Until all is well or a person is needed. Goes on with what an interrupted recovery had done, by the world's journal,
/// which it must have.
/// Throws as procedure::run() does.
Outcome recover(std::vector<std::string> const& nodes, Wanted const& wanted, procedure::World world,
                HealthCheck const& health = {});

/// The steps that the last recovery had taken when it was interrupted; none when it came to its end, or was at work
/// more than an hour before `now`. Nodes count as not started: who knows what was mended by hand since.
Tried unfinished(procedure::Journal const& journal, procedure::Journal::Wall now);

/// The steps that would be taken, and the waits for what nodes do already, as far as can be foreseen: a node whose data
/// is damaged fails to boot again, and all else does what it is for. The last of them may be a Stuck or
/// Done. `tried`: what an interrupted recovery had done, which this one would go on with. Pure.
std::vector<Decision> foreseen_steps(Facts facts, Wanted const& wanted, Tried tried = {}, Inventory inventory = {});

/// foreseen_steps() with the stored inventory, and with what the stop of each running node would cost its clients.
std::vector<Decision> plan_recovery(Facts const& facts, Wanted const& wanted, Tried const& tried,
                                    procedure::World const& world);

/// The classic queues of which a boot in the last day has deleted messages, because a file was damaged. Pure.
std::vector<ReplicaGroup> damaged_queues(Facts const& facts, std::chrono::system_clock::time_point now);

/// The nodes that the census asks: those that serve in the cluster that is kept. Pure.
std::vector<std::string> census_nodes(Facts const& facts);

/// The facts for foreseen_steps(), with the census if any node serves, and an inquiry if there is a wait.
Facts look_ahead(std::vector<std::string> const& nodes, Wanted const& wanted, procedure::World const& world);

} // namespace rmqha::recover
