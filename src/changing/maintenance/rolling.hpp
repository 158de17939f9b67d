#pragma once

#include "procedure/decision.hpp"
#include "release/releases.hpp"
#include "safety/replicas.hpp"
#include "safety/stop_answer.hpp"

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace rmqha::maintenance {

using Wall = std::chrono::system_clock::time_point;

/// Which nodes are to be restarted, and what makes one of them done.
struct RollingWanted {
    std::vector<std::string> nodes;     ///< Erlang names, in this order
    Wall since{};                       ///< a node that has booted later was restarted
    std::optional<release::Version> to; ///< of an upgrade: a node that runs this is done, and no other
    std::uint64_t lag_max = 100'000;    ///< see safety::StopQuestion
};

struct RollingFacts {
    safety::StopFacts brokers;
    std::set<std::string> stopped;   ///< nodes that this restart has stopped and not seen serve since
    std::set<std::string> restarted; ///< nodes that this very process has restarted
    std::set<std::string> started{}; ///< and those that it had started before it was interrupted
    std::set<std::string> alive{};   ///< of the stopped ones, those that do not serve, but have a process
    safety::Replicas replicas{};     ///< that queues had before the last node was stopped
};

/// Time may mend this; when it takes too long, it is why the restart ends.
struct Hold {
    procedure::Stuck why;
    bool returning = false; ///< it is about a node that comes back, which takes as long as it takes
};
using RollingDecision = std::variant<procedure::Done, procedure::Step, Hold, procedure::Stuck>;

/// What to do next, by what the brokers say: "restart" a node, or "start" one that was stopped. Pure.
RollingDecision next_restart(RollingFacts const& facts, RollingWanted const& wanted);

/// The queues whose mirrors the restart may have put out of step. Pure.
std::vector<health::Queue const*> queues_to_synchronise(RollingFacts const& facts, RollingWanted const& wanted);

/// Whether the node needs no restart any more; nothing when it does not say since when it runs, or which version.
std::optional<bool> is_restarted(health::Node const& node, Wall now, RollingWanted const& wanted);

/// Why a stopped node on which the hook has left RabbitMQ `installed` must not start: it would convert its data to a
/// series that is neither the one wanted nor one `in_use` in the cluster. Pure.
std::optional<procedure::Stuck> wrong_installation(std::string const& node, release::Version const& installed,
                                                   release::Version const& to, std::set<release::Series> const& in_use);

/// Queues whose copy on this node is not up to date: `queue "q" in vhost "v"`. Pure.
std::vector<std::string> behind_on(health::Snapshot const& snapshot, std::string const& node, std::uint64_t lag_max);

} // namespace rmqha::maintenance
