#pragma once

#include "amqp/channel.hpp"
#include "session/session.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::setup {

/// AMQP for what the management API cannot do, in any vhost of the session's cluster. Keeps the connection to the vhost
/// that was used last.
class Channels {
public:
    using Work = std::function<void(amqp::Channel&, base::TimePoint deadline)>;

    explicit Channels(session::Session& session) : m_session(session) {}
    Channels(Channels const&) = delete;
    Channels& operator=(Channels const&) = delete;
    ~Channels() { close(); }

    /// Returns why the work could not be done; nothing when it was.
    std::optional<std::string> run(std::string const& vhost, Work const& work);

    /// The next work logs in again, and so has the permissions of that moment.
    void close() noexcept;

private:
    void open(std::string const& vhost);

    session::Session& m_session;
    std::optional<std::string> m_vhost;
    std::unique_ptr<amqp::Channel> m_channel;
    std::string m_problem;      ///< why there is no channel to that vhost
    bool m_unreachable = false; ///< no other vhost would do better
};

} // namespace rmqha::setup
