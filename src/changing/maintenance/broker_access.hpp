#pragma once

#include "maintenance/brokers.hpp"
#include "maintenance/drain.hpp"
#include "output/wait_reporter.hpp"
#include "session/session.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rmqha::maintenance {

/// The ways to a cluster's nodes that maintenance takes: the brokers' word, and their hosts.
class BrokerAccess {
public:
    /// `names`: Erlang names of the session's nodes, in their order. Throws Error for unusable settings.
    BrokerAccess(session::Session& session, std::vector<std::string> names, std::unique_ptr<runner::Runner> runner);

    std::vector<std::string> const& names() const noexcept { return m_names; } ///< of the nodes, as configured

    runner::Runner& runner() noexcept { return *m_runner; }
    Brokers& brokers() noexcept { return m_brokers; }
    /// For drain() and revive().
    DrainWorld drain_world(base::TimePoint deadline);

private:
    session::Session& m_session;
    std::vector<std::string> m_names;
    std::unique_ptr<runner::Runner> m_runner;
    Brokers m_brokers;
    output::WaitReporter m_waits;
};

} // namespace rmqha::maintenance
