#pragma once

#include "maintenance/brokers.hpp"
#include "maintenance/bystanders.hpp"
#include "maintenance/rolling.hpp"
#include "maintenance/rolling_journal.hpp"
#include "procedure/procedure.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::maintenance {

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

} // namespace rmqha::maintenance
