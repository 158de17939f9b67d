#pragma once

#include "procedure/procedure.hpp"
#include "recover/census.hpp"

// Clients can declare and bind queues on a node until it stops, so what its removal deletes is certain only then.
namespace rmqha::recover {

/// The durable queues that the step's removal would delete by this census, and that the step does not name with all
/// their bindings. Pure.
std::vector<ReplicaGroup const*> unannounced_queues(procedure::Step const& step, Census const& census);

/// Runs the step's commands as procedure::run_commands(). With Step::lists_queues_again, takes a census
/// once that node has stopped, and throws Error before the removal unless it shows that all queues were announced.
std::string run_step(procedure::Step const& step, procedure::World const& world, base::Stop const& stop);

} // namespace rmqha::recover
