#pragma once

#include "base/clock.hpp"
#include "base/told.hpp"
#include "health/snapshot.hpp"
#include "runner/runner.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace rmqha::maintenance {

/// What a node still does for clients, or in its cluster.
struct Load {
    base::Told<std::uint64_t> connections; ///< of clients, but for those of the stream protocol
    base::Told<std::size_t> leaders;       ///< of quorum queues: they move away in maintenance mode
    /// Leaders that only move when the node stops: of streams and mirrored queues.
    std::size_t late_leaders = 0;
    std::size_t single = 0; ///< classic queues that have no copy elsewhere, without those of one connection
    /// They stay until the node stops, as the leaders of their streams do.
    std::uint64_t stream_connections = 0;

    bool gone() const { return connections == std::uint64_t{0} && leaders == std::size_t{0}; }
};
/// What the cluster's queues say of it; `connections` is left alone. Pure.
Load queues_on(health::Snapshot const& snapshot, std::string const& node);
/// "3 connections, 2 leaders of quorum queues", for what gone() waits for. Pure.
std::string text_of(Load const& load);

struct DrainWorld {
    runner::Runner& runner;
    base::Clock& clock;
    base::Stop const& stop;
    base::TimePoint deadline;
    std::function<health::Snapshot()> look;        ///< what the other nodes see
    std::function<void(std::string const&)> waits; ///< for what; several times
};

/// What drain() and revive() run on the node.
std::vector<std::string> drain_command();
std::vector<std::string> revive_command();

/// Puts the node into maintenance mode, and waits until gone(), or the deadline. Returns what is left. Throws Error
/// when it could not be put there, and Interrupted.
Load drain(std::string const& node, DrainWorld const& world);

/// Ends maintenance mode, and waits until the node takes clients. Throws Error, timeout at the deadline, and
/// Interrupted.
void revive(std::string const& node, DrainWorld const& world);

} // namespace rmqha::maintenance
