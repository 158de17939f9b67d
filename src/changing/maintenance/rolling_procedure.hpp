#pragma once

#include "maintenance/brokers.hpp"
#include "maintenance/bystanders.hpp"
#include "maintenance/rolling.hpp"
#include "maintenance/running_links.hpp"
#include "procedure/procedure.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::maintenance {

/// A restart that was interrupted.
struct Unfinished {
    Wall since{};
    std::set<std::string> stopped{}; ///< nodes that were not seen to serve since
    std::set<std::string> started{}; ///< nodes that it has started
    LinkCounts links{};              ///< as they were at its beginning
};

/// What restarts need besides a procedure's world.
struct RollingWorld {
    procedure::World world; ///< with a journal
    Brokers& brokers;
    Bystanders& bystanders;
    base::milliseconds patience; ///< for one node to be spared, to come back, and to catch up
    /// Run while a node is stopped, by its name; empty: nothing is. An Error ends the restart, once the node runs
    /// again.
    std::function<void(std::string const& node)> hook;
    std::function<void(std::string const& text)> note;
    /// Asked once all nodes are back, until it has no objection; empty: there is none.
    std::function<std::optional<procedure::Stuck>()> last_check{};
};

struct RollingOutcome : procedure::Outcome {
    std::vector<std::string> restarted; ///< by this call
};

/// Restarts one node after the other until all were, or something is in doubt: then no further node is stopped. Goes on
/// with what an interrupted one had begun. Throws as procedure::run() does.
RollingOutcome restart_in_turn(RollingWanted const& wanted, Unfinished const& before, RollingWorld world);

/// Writes that a restart begins: one that ends early goes on from there.
void begin_restart(procedure::Journal const& journal, Wall now, LinkCounts const& links = {});

/// The last restart, unless it came to its end, or began more than a day before `now`. Nothing else would tell who
/// stopped a node.
std::optional<Unfinished> unfinished(procedure::Journal const& journal, Wall now);

} // namespace rmqha::maintenance
