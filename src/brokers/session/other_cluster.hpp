#pragma once

#include "base/connection_options.hpp"
#include "config/configuration.hpp"

#include <string>
#include <vector>

namespace rmqha::session {

class Session;

/// A cluster of the configuration file besides the one that a command is about, and who logs in there.
class OtherCluster {
public:
    /// Throws Error(config) when there is no context of this name, or no password for it.
    /// `login_of`: see Configuration::other_context().
    OtherCluster(Session& session, std::string const& name, std::string const& login_of = {});
    /// Of a context that was not in the files when the command began.
    OtherCluster(Session& session, config::ContextEntry const& entry);

    config::Configuration& configuration() { return m_configuration; }
    config::Settings const& settings() { return m_configuration.settings(); }
    base::Credentials const& credentials() const { return m_credentials; }
    std::vector<std::string> flags() { return m_configuration.cluster_flags(); }

private:
    OtherCluster(Session& session, config::Configuration configuration, std::string const& name);

    config::Configuration m_configuration;
    base::Credentials m_credentials;
};

} // namespace rmqha::session
