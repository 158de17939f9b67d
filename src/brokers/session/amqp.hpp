#pragma once

#include "amqp/failure.hpp"
#include "base/stop.hpp"
#include "client/connector.hpp"
#include "session/session.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::session {

struct AmqpOptions {
    std::string command;                                   ///< shows in the names of connections
    base::milliseconds timeout = std::chrono::seconds(20); ///< of each attempt, within the command's deadline
    int attempts = 3;                                      ///< of a request whose connection is lost
    bool quiet = false;                                    ///< report lost connections only with --verbose
    bool unstoppable = false;                              ///< for cleaning up: ignore interrupts and the deadline
    bool fails_fast = false; ///< once no connection could be made, later requests fail without trying
};

/// AMQP requests in one vhost at a time, beside the connections that carry messages. Connects when it has to. Requests
/// must be safe to repeat. Throws base::Error, never an amqp::Failure, when there is no answer. Not thread-safe.
class Amqp {
public:
    using Request = std::function<void(amqp::Channel&, base::TimePoint deadline)>;

    /// Begins in the session's vhost.
    Amqp(Session& session, AmqpOptions options);
    Amqp(Amqp const&) = delete;
    Amqp& operator=(Amqp const&) = delete;
    ~Amqp() { disconnect(); }

    /// Invalidates connector(), if it is another vhost.
    void use_vhost(std::string const& vhost);

    /// Returns the broker's refusal, if it closed the channel over the request.
    [[nodiscard]] std::optional<amqp::Failure> attempt(Request const& request);
    /// Throws a refusal too, after trying again if it may pass. Messages begin with `subject`, unless that is empty.
    void call(std::string const& subject, Request const& request);

    /// A passive declare; nothing if there is no such queue. Use topology::Counter to decide on a deletion: a quorum
    /// queue that cannot answer reports no messages and no consumers.
    std::optional<amqp::QueueState> find_queue(std::string const& queue);
    /// The same, but throws Error(no) if there is no such queue.
    amqp::QueueState queue_state(std::string const& queue);

    /// For a quorum queue or stream: if the client of an HTTP request is killed, the broker leaves that half deleted.
    /// Returns false if nothing was done, for lack of a connection or a permission. Is never sent twice.
    bool try_delete_queue(std::string const& queue);

    /// For a long pause, in which nobody would keep the heartbeats, and to log in again with new permissions.
    void disconnect() noexcept;
    /// For publishers and consumers in the same vhost.
    client::Connector& connector();
    /// Of the broker; empty before the first request.
    std::string const& version() const noexcept { return m_version; }

private:
    void connect(base::TimePoint deadline);

    Session& m_session;
    AmqpOptions const m_options;
    std::string m_vhost;
    base::Stop m_never;
    std::optional<client::Connector> m_connector;
    std::unique_ptr<amqp::Channel> m_channel;
    bool m_closed = false; ///< the channel, by the broker
    std::optional<base::Error> m_connect_error;
    std::string m_version;
};

} // namespace rmqha::session
