#include "session/other_cluster.hpp"

#include "config/credentials.hpp"
#include "output/console.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

namespace rmqha::session {

OtherCluster::OtherCluster(Session& session, std::string const& name, std::string const& login_of)
    : m_configuration(session.configuration().other_context(name, login_of))
{
    constexpr auto k_time = std::chrono::seconds(60);
    auto const until = session.clock.now() + k_time;
    config::CredentialSources sources;
    sources.variable = m_configuration.password_variable();
    sources.warn = [&](std::string const& text) { session.console.warn(text); };
    sources.ask = [&](std::string const& prompt) {
        return config::ask_password(fmt::format("{}: {}", name, prompt), until, session.stop);
    };
    m_credentials = config::find_credentials(m_configuration.settings(), sources, until, session.stop);
}

} // namespace rmqha::session
