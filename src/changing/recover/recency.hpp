#pragma once

#include "recover/decision.hpp"

// Any majority of a Raft group elects a leader, also one that was restored from older snapshots. It cannot do so
// without the newest member if nodes start in the order of their data, and no more of them at first than make a
// majority.
namespace rmqha::recover {

/// See Node::last_write. `now` is rmqha's time: a host's wrong clock is allowed for. Throws Interrupted.
base::Told<std::chrono::seconds> last_write_of(runner::Runner& runner, Node const& node, base::Clock const& clock,
                                               base::TimePoint deadline, base::Stop const& stop);

// The rest is pure.

/// Sorts them, the one with the newest data first. Those that are about as new as that keep their order.
void sort_by_recency(Facts const& facts, std::vector<std::string>& names);

/// Whether several nodes are older than the newest, and so could outvote it.
bool must_start_in_order(Facts const& facts);

/// "its data is 2h newer than that of rabbit@a"; empty if it is not newer by more than `margin` than that of any of
/// these.
std::string advantage_of(Facts const& facts, Node const& node, std::vector<std::string> const& others,
                         std::chrono::seconds margin = std::chrono::seconds(1));

/// For the start of a node while others serve: it waits until those with newer data have elected their leaders.
std::optional<Wait> wait_for_newer(Facts const& facts, Step const& step);

} // namespace rmqha::recover
