#pragma once

#include "amqp/channel.hpp"
#include "session/amqp.hpp"
#include "session/management.hpp"
#include "session/other_session.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::site {

/// One of the two clusters, with its management API and AMQP. Logs in on first use. Methods throw base::Error. Not
/// thread-safe.
class Site {
public:
    /// `command` names its connections. Throws Error(config) if there is no such context.
    Site(session::Session& session, std::string context, std::string command);
    Site(Site const&) = delete;
    Site& operator=(Site const&) = delete;
    ~Site();

    std::string const& name() const noexcept { return m_name; }
    std::string const& command() const noexcept { return m_command; }
    /// `site "east"`.
    std::string title() const;
    /// rmqha's login, as the broker knows it.
    std::string const& user();

    /// Then a failure may be that of the tunnel.
    bool has_tunnel() const { return m_session && m_session->settings().nodes.front().tunnel; }

    session::Session& session();
    session::Session& session(std::string const& vhost);
    client::Connector& connector(std::string const& vhost);

    /// The time that each use of api() gets.
    void set_timeout(base::milliseconds timeout) { m_timeout = timeout; }
    session::Management& api();
    /// Deleting what does not exist is no error.
    void send(management::Write const& request, std::string const& subject);
    /// The request must be safe to repeat.
    void call(std::string const& vhost, session::Amqp::Request const& request);
    void declare_quorum_queue(std::string const& vhost, std::string const& queue);
    /// Closes the connections of call(). One whose vhost was deleted meanwhile would fail its next request.
    void disconnect();
    /// See session::Amqp.
    bool try_delete_queue(std::string const& vhost, std::string const& queue);
    /// Nothing if there is no such queue. A quorum queue that cannot answer reports no messages and no consumers.
    std::optional<amqp::QueueState> queue_state(std::string const& vhost, std::string const& queue);

    /// 0 if there is no such queue.
    std::uint64_t ready_in(std::string const& vhost, std::string const& queue);

    /// A global parameter of any size as JSON text; nothing if it is not set. Read it before it is set, or
    /// its old parts stay behind: see parameter_parts.hpp.
    std::optional<std::string> parameter(std::string const& name);
    void set_parameter(std::string const& name, std::string const& json);
    void clear_parameter(std::string const& name);

private:
    struct Vhost;
    Vhost& vhost_of(std::string const& name);
    std::optional<std::string> read_parameter(std::string const& name);
    void write_parameter(std::string const& name, std::string const& json);
    void delete_parameter(std::string const& name);

    session::Session& m_parent;
    std::string m_name;
    std::string m_command;
    std::string m_user;
    base::milliseconds m_timeout = std::chrono::seconds(30);
    std::unique_ptr<session::OtherSession> m_session;
    std::unique_ptr<session::Management> m_api;
    std::map<std::string, std::unique_ptr<Vhost>> m_vhosts;
    std::map<std::string, std::vector<std::string>> m_parts; ///< of each parameter, as last seen
};

/// Whether a site does not answer, as opposed to refusing one request.
bool is_site_failure(base::Error const& error);

/// Waits before the next poll. Throws Interrupted, and Error(timeout) once a --deadline has passed.
void pause(session::Session& session, base::Duration time);

/// `queue "q" in vhost "v"`.
std::string queue_title(std::string const& vhost, std::string const& queue);

} // namespace rmqha::site
