#include "maintenance/broker_access.hpp"

#include "health/snapshots.hpp"

namespace rmqha::maintenance {
namespace {

/// A node that is down cannot say its name.
health::CollectOptions options_with_names(session::Session& session, std::vector<std::string> const& names)
{
    auto collecting = health::collect_options(session, {});
    for (std::size_t i = 0; i < collecting.nodes.size(); ++i) {
        collecting.nodes[i].name = names.at(i);
    }
    return collecting;
}

} // namespace

BrokerAccess::BrokerAccess(session::Session& session, std::vector<std::string> names,
                           std::unique_ptr<runner::Runner> runner)
    : m_session(session),
      m_names(std::move(names)),
      m_runner(std::move(runner)),
      m_brokers(options_with_names(session, m_names), {session.transport(), *m_runner, session.clock, session.stop}),
      m_waits(session.console, session.clock)
{
}

DrainWorld BrokerAccess::drain_world(base::TimePoint deadline)
{
    return {.runner = *m_runner,
            .clock = m_session.clock,
            .stop = m_session.stop,
            .deadline = deadline,
            .look = [this] { return m_brokers.ask().snapshot; },
            .waits = [this](std::string const& reason) { m_waits.waiting(reason); }};
}

} // namespace rmqha::maintenance
