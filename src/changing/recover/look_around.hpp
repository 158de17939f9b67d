#pragma once

#include "base/clock.hpp"
#include "recover/facts.hpp"

// What only a comparison of the nodes shows. All functions throw Interrupted.
namespace rmqha::recover {

/// For has_old_data(): of nodes that serve although they were given up.
void add_ages_of_given_up(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop);

/// Adds what the orchestrator wants of the nodes; their cluster IDs, where they tell sides apart; and, if the nodes are
/// not one cluster, what each side has.
void look_around(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop);

/// Adds the queues that the census may lack: those of each node in a partition, and Node::stored_queues.
void add_unlisted_queues(Facts& facts, runner::Runner& runner, base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::recover
