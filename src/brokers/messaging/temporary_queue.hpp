#pragma once

#include "amqp/channel.hpp"

#include <string>

namespace rmqha::messaging {

/// A queue that a consumer declares for itself on each new channel. What it holds is lost with the connection.
class TemporaryQueue {
public:
    virtual ~TemporaryQueue() = default;

    /// Returns the name of the new queue.
    virtual std::string declare(amqp::Channel& channel, base::TimePoint deadline) = 0;
    /// Whether the delivery is of a subscription that declare() has made, and so not for the handler.
    virtual bool intercepts(amqp::Delivery const& delivery) = 0;
    /// Whether the handler is to get it; if not, it is acknowledged, and does not count.
    virtual bool selects(amqp::Delivery const& delivery) = 0;
};

} // namespace rmqha::messaging
