#pragma once

#include "amqp/failure.hpp"
#include "client/connector.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::transfer {

/// A connection for questions and declarations, beside those that carry messages. Made when it is needed, and again
/// when it is lost. Not thread-safe.
class Control {
public:
    using Request = std::function<void(amqp::Channel&, base::TimePoint deadline)>;

    explicit Control(client::Connector& connector, base::TimePoint deadline = base::k_never);
    Control(Control const&) = delete;
    Control& operator=(Control const&) = delete;
    ~Control() { disconnect(); }

    /// Returns the broker's refusal, if it closed the channel over `request`, which must be safe to repeat. Throws
    /// base::Error, never an amqp::Failure, when there is no answer.
    std::optional<amqp::Failure> attempt(Request const& request);
    /// Throws Error(no) when there is no such queue.
    amqp::QueueState queue_state(std::string const& queue, std::string const& vhost);

    /// For a long pause, in which nobody would keep the heartbeats.
    void disconnect() noexcept;
    /// Of the broker; empty before the first request.
    std::string const& version() const noexcept { return m_version; }

private:
    client::Connector& m_connector;
    base::TimePoint m_deadline;
    std::unique_ptr<amqp::Channel> m_channel;
    bool m_closed = false; ///< the channel, by the broker
    std::string m_version;
};

} // namespace rmqha::transfer
