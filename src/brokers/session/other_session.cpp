#include "session/other_session.hpp"

namespace rmqha::session {

OtherSession::OtherSession(Session& session, Elsewhere const& place, base::Stop& other_stop)
    : Session(session.console, other_stop, session.clock, session.network),
      m_session(session),
      m_cluster(place.context.empty()
                    ? nullptr
                    : std::make_unique<OtherCluster>(session, place.context, session.settings().user)),
      m_settings(m_cluster ? m_cluster->settings() : session.settings())
{
    if (!place.vhost.empty()) {
        m_settings.vhost = place.vhost;
    }
}

config::Configuration& OtherSession::configuration()
{
    return m_cluster ? m_cluster->configuration() : m_session.configuration();
}

base::Credentials const& OtherSession::credentials()
{
    return m_cluster ? m_cluster->credentials() : m_session.credentials();
}

} // namespace rmqha::session
