#pragma once

#include "health/findings.hpp"
#include "health/snapshots.hpp"
#include "queues/balance.hpp"
#include "queues/zone_leaders.hpp"

#include <string>
#include <vector>

namespace rmqha::runner {
class Runner;
}
namespace rmqha::session {
class Management;
}

namespace rmqha::queues {

/// Asks the broker to rebalance all queues; it continues in the background. Ask safety::may_rebalance() first.
/// Throws Error.
void rebalance(session::Management& api);

/// Rebalances leaders and waits for the result. Throws Error when the queues cannot be listed, or some are hidden from
/// the user. Not thread-safe.
class Rebalancer {
public:
    /// Reads the current leaders. `deadline` limits this and check().
    /// Without `locate`, zones are ignored.
    Rebalancer(session::Session& session, base::TimePoint deadline, zones::Locator locate = {});

    Leaders const& leaders() const noexcept { return m_leaders; }
    /// Cluster members that are not running.
    std::vector<std::string> const& down() const noexcept { return m_down; }
    /// Nodes in maintenance mode, which get no leaders.
    std::set<std::string> const& drained() const noexcept { return m_drained; }
    zones::Layout const& layout() const noexcept { return m_layout; }
    /// What spread_over_zones() would do now.
    std::vector<LeaderTransfer> const& transfers() const noexcept { return m_transfers; }

    /// Throws Error(unavailable) if leaders are moving already.
    void check();
    /// Calls rebalance(), and returns the leaders once they have stopped moving.
    /// `default_timeout` applies without --deadline. Throws Error(timeout) if they still move then.
    Leaders run(base::milliseconds default_timeout);
    /// Makes the transfers(), which the broker's rebalance does not, as it knows no zones. Afterwards leaders() is what
    /// the broker reports. Throws Error if a tool cannot be run, and as run() does.
    void spread_over_zones(runner::Runner& runner, base::TimePoint deadline);

private:
    void refresh(base::TimePoint deadline);
    Leaders await_settled(base::TimePoint deadline, std::function<std::size_t()> const& to_move);

    session::Session& m_session;
    base::TimePoint m_deadline;
    health::Rules m_rules;
    health::Snapshots m_snapshots;
    Leaders m_leaders;
    std::vector<std::string> m_down;
    std::set<std::string> m_drained;
    zones::Locator m_locate; ///< null once it was asked
    zones::Layout m_layout;
    std::vector<LeaderTransfer> m_transfers;
};

} // namespace rmqha::queues
