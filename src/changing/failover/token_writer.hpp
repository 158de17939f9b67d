#pragma once

#include "amqp/channel.hpp"
#include "config/node.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::session {
class Session;
}

namespace rmqha::failover {

/// How publishing a token ended.
struct Written {
    enum class Outcome {
        confirmed,
        refused, ///< the queue has no leader
        silent,  ///< no answer in time
        blocked, ///< by an alarm, and there is no other way
    };
    Outcome outcome = Outcome::silent;
    std::string reason{}; ///< why there is no other way
};

/// Publishes a token through a node's management API. An alarm blocks that only from RabbitMQ 4.3.8 and 4.4.1 on.
using PostToken = std::function<Written(config::Node const& node, std::string const& body, base::TimePoint deadline)>;
/// `session` must outlive it.
PostToken make_token_poster(session::Session& session);

/// The text of a token that was published in either way.
std::string token_in(amqp::Delivery const& delivery);

/// Publishes tokens to the controllers' queue, over a connection of its own: during an alarm the broker reads nothing
/// from a connection that has published, not even acknowledgements. Methods throw amqp::Failure when the connection is
/// lost, and Interrupted. Not thread-safe.
class TokenWriter final : private amqp::Listener {
public:
    /// `channel` is in confirm mode.
    TokenWriter(std::unique_ptr<amqp::Channel> channel, config::Node node, base::Clock const& clock, PostToken post);
    TokenWriter(TokenWriter const&) = delete;
    TokenWriter& operator=(TokenWriter const&) = delete;
    ~TokenWriter() override;

    /// A token that runs into an alarm is posted, and its first copy arrives when the alarm is over. By then its number
    /// is out of date, or it is the same token.
    Written write(std::string const& body, base::TimePoint deadline);
    /// As write(), for a connection that has not published yet, and is of no use afterwards. During an alarm the broker
    /// stops reading behind the first message's properties, so this one has the token in a header, and no body.
    Written write_once(std::string const& body, base::TimePoint deadline);
    bool is_blocked() const { return static_cast<bool>(m_channel->blocked()); }
    /// Call it every second or so, for the heartbeats.
    void keep_alive();
    void close(base::TimePoint deadline) noexcept;

private:
    void publish(amqp::Table headers, std::string const& body);
    /// Nothing if the broker has not answered by the deadline, or by the time that `gives_up`.
    std::optional<Written> confirmation(base::TimePoint deadline, std::function<bool()> const& gives_up);
    void on_confirm(amqp::Confirm const& confirm) override;

    std::unique_ptr<amqp::Channel> m_channel;
    config::Node m_node;
    base::Clock const& m_clock;
    PostToken m_post;
    std::uint64_t m_published = 0;
    std::uint64_t m_answered = 0; ///< up to this tag
    bool m_refused = false;       ///< the last answer was a nack
};

} // namespace rmqha::failover
