#pragma once

#include "base/advice.hpp"
#include "health/snapshot.hpp"
#include "zones/layout.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace rmqha::queues {

/// Whether it is a quorum queue or a stream.
bool is_replicated(management::Queue const& queue);

/// One change of the members of a quorum queue or stream.
struct RepairStep {
    enum class Kind { add, remove };
    Kind kind = Kind::add;
    std::string node;
    bool spreads = false; ///< part of a move to another zone: the member that is removed is a working one
};

/// What makes it whole, or why nothing is done about it.
struct Repair {
    std::vector<RepairStep> steps; ///< in this order, each after the one before has taken effect
    std::string refusal;           ///< empty: the steps can be taken
    base::Advice remedy;           ///< of the refusal
    std::size_t short_of = 0;      ///< members that cannot be added, as no node is left for them
    std::vector<std::string> down; ///< its members on nodes of the cluster that do not run: they stay
    std::vector<std::string> members{};        ///< after the steps; only where they are spread over zones
    std::vector<std::string> critical_zones{}; ///< whose loss still costs it the majority then
    std::string zone_obstacle{};               ///< and why
};

struct RepairWorld {
    std::set<std::string> running;   ///< nodes that run, in this cluster or not
    std::set<std::string> members;   ///< all nodes of the cluster, running or not
    std::size_t target = 3;          ///< members wanted, running or not
    std::set<std::string> drained{}; ///< running nodes in maintenance: they get no new member
    zones::Layout zones{};
    std::map<std::string, std::size_t> load{}; ///< members of all queues, by node; decides within a zone
    bool reports_raft = true;                  ///< the broker says how far the members of quorum queues are
};

/// First adds what is missing on running nodes, so that there is no moment with fewer copies; then removes members on
/// nodes that are no longer in the cluster. A member on a node that is only down stays: it comes back with its data.
/// Without a leader and a majority online nothing can be changed. With zones, see queues/spread.hpp. Pure.
Repair repair_of(health::Queue const& queue, RepairWorld const& world);

} // namespace rmqha::queues
