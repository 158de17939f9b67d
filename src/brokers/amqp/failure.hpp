#pragma once

#include "base/error.hpp"

#include <cstdint>

namespace rmqha::amqp {

enum class FailureKind {
    unknown_host,   ///< the name does not resolve
    refused,        ///< nothing listens there
    unreachable,    ///< no route, network down
    timed_out,      ///< no connection, or connected and silent
    lost,           ///< the peer closed or reset the connection without a reason
    heartbeat,      ///< nothing received for two heartbeat intervals
    tls,            ///< the TLS handshake or verification failed
    not_amqp,       ///< the peer speaks something else, or AMQP wrongly
    denied,         ///< user, password, vhost or permission refused, or removed while connected
    closed,         ///< connection.close with another reason
    channel_closed, ///< channel.close: the connection lives on, the channel must be reopened
    cancelled,      ///< basic.cancel: the consumer is no more, what it held goes back when the channel is reopened
    tunnel,         ///< the tunnel failed, so nothing is known about the node
};

/// What has happened, where one reply code or kind stands for several things.
enum class Cause {
    other,
    no_queue,     ///< 404: it does not exist, unlike a queue whose node is down
    no_exchange,  ///< 404
    inequivalent, ///< 406: declared with other properties or arguments than it has
    limit,        ///< 530: too many connections or channels
    queue_limit,  ///< 406: the vhost or the cluster has as many queues as it may
    tls_server,   ///< tls: a server has answered, and it or its certificate is at fault
    expired,      ///< tls: the server's own certificate has expired
};

/// What helps after a failure.
enum class Retry {
    other_node, ///< try the next node at once
    wait,       ///< the same again after a pause
    never,      ///< it will fail the same way everywhere
};

/// An AMQP connection or channel that is no more, or never was. what() is the reason alone ("refused", "closed by the
/// server: 320 CONNECTION_FORCED - ..."): whoever knows the node puts it in front.
class Failure : public base::Error {
public:
    Failure(FailureKind kind, std::string const& reason, std::uint16_t reply_code = 0, base::Advice hint = {});

    /// Of kind tls.
    Failure(Cause cause, std::string const& reason, base::Advice hint);

    FailureKind kind() const noexcept { return m_kind; }
    /// AMQP reply code of a close, 0 when there was none.
    std::uint16_t reply_code() const noexcept { return m_reply_code; }
    Retry retry() const noexcept { return m_retry; }
    Cause cause() const noexcept { return m_cause; }

private:
    Failure(FailureKind kind, std::string const& reason, std::uint16_t reply_code, base::Advice hint, Retry retry);

    FailureKind m_kind;
    std::uint16_t m_reply_code;
    Retry m_retry;
    Cause m_cause;
};

/// The failure that a connection.close (`on_channel` false) or channel.close stands for. The classification follows
/// what RabbitMQ 3.8 to 4.3 send: the reply code first, then the text where one code means several things.
Failure failure_of_close(bool on_channel, std::uint16_t reply_code, std::string const& text);

} // namespace rmqha::amqp
