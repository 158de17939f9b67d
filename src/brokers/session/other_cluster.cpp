#include "session/other_cluster.hpp"

#include "login/credentials.hpp"
#include "output/console.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

namespace rmqha::session {

OtherCluster::OtherCluster(Session& session, std::string const& name, std::string const& login_of)
    : OtherCluster(session, session.configuration().other_context(name, login_of), name)
{
}

OtherCluster::OtherCluster(Session& session, config::ContextEntry const& entry)
    : OtherCluster(session, session.configuration().in_context(entry), entry.name)
{
}

OtherCluster::OtherCluster(Session& session, config::Configuration configuration, std::string const& name)
    : m_configuration(std::move(configuration))
{
    constexpr auto k_time = std::chrono::seconds(60);
    auto const until = session.clock.now() + k_time;
    config::CredentialSources sources;
    sources.variable = m_configuration.password_variable();
    sources.warn = [&console = session.console](std::string const& text) { console.warn(text); };
    sources.ask = [&](std::string const& prompt) {
        return config::ask_password(fmt::format("{}: {}", name, prompt), until, session.stop);
    };
    m_credentials = login::obtain_credentials(m_configuration.settings(), sources, until, session.stop);
}

} // namespace rmqha::session
