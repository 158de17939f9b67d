#pragma once

#include "session/other_cluster.hpp"
#include "session/session.hpp"

#include <memory>
#include <optional>
#include <string>

namespace rmqha::session {

/// Another vhost or cluster than those in force; empty: the same.
struct Elsewhere {
    std::string vhost;
    std::string context;
};

/// What a command has, for another vhost or cluster: the same console and deadline.
class OtherSession final : public Session {
public:
    /// `other_stop` ends what is done there. Throws as OtherCluster does.
    OtherSession(Session& session, Elsewhere const& place, base::Stop& other_stop);

    config::Settings const& settings() override { return m_settings; }
    config::Configuration& configuration() override;
    base::Credentials const& credentials() override;
    base::TimePoint deadline(base::milliseconds default_time) override { return m_session.deadline(default_time); }

private:
    Session& m_session;
    std::unique_ptr<OtherCluster> m_cluster; ///< null: the same
    config::Settings m_settings;
};

} // namespace rmqha::session
