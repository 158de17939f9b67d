#pragma once

#include "recover/decision.hpp"

// Any majority of a Raft group elects a leader, also one that was restored from older snapshots. It cannot do so
// without the newest member if nodes start in the order of their data, and no more of them at first than make a
// majority.
namespace rmqha::recover {

/// Mnesia rewrites its log up to three minutes after a change, so a smaller difference shows nothing.
inline constexpr std::chrono::minutes k_mnesia_log_interval{5};

/// See Node::last_write. Allows for a wrong clock on its host. Throws Interrupted.
base::Told<std::chrono::seconds> last_write_of(runner::Runner& runner, Node const& node, base::Clock const& clock,
                                               base::TimePoint deadline, base::Stop const& stop);

// The rest is pure.

/// The names of the nodes, that with the newest data first. Those that are about as new as that keep their order.
std::vector<std::string> by_recency(Facts const& facts);

/// Whether several nodes are older than the newest, and so could outvote it.
bool must_start_in_order(Facts const& facts);

/// "its data is 2h newer than that of rabbit@a"; empty if it is not newer by more than `margin` than that of any of
/// these.
std::string advantage_of(Facts const& facts, Node const& node, std::vector<std::string> const& others,
                         std::chrono::seconds margin = std::chrono::seconds(1));

/// Whether the step would start a node with Khepri while `booting` ones with newer data are a majority of `size` nodes.
bool has_newer_majority(Facts const& facts, Step const& step, std::size_t booting, std::size_t size);

/// For the start of a node while others serve: it waits until those with newer data have elected their leaders.
std::optional<Wait> wait_for_newer(Facts const& facts, Step const& step);

} // namespace rmqha::recover
