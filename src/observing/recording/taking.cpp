#include "recording/taking.hpp"

#include "base/tunnel.hpp"
#include "health/unreached.hpp"

namespace rmqha::recording {

Moments::Moments(session::Session& session, Options const& options)
    : m_session(session),
      m_snapshots(session, {.queues = options.queues, .operator_policies = true, .vhosts = options.vhosts})
{
}

Moment Moments::take(base::TimePoint deadline)
{
    auto const snapshot = m_snapshots.take(deadline);
    if (auto const& failure = snapshot.tunnel_failure) {
        throw base::TunnelError(base::TunnelError::Cause::tunnel, failure->what(), failure->hint());
    }
    m_not_reached.reset();
    if (auto const why = why_not_reached(snapshot)) {
        m_not_reached.emplace(*why);
    }
    auto const& settings = m_session.settings();
    auto const findings = health::findings_of(snapshot, health::rules_of(settings));
    auto moment = moment_of(snapshot, findings, health::score_of(snapshot, findings));
    moment.context = settings.context;
    return moment;
}

} // namespace rmqha::recording
