#pragma once

#include "amqp/message.hpp"

#include <cstdint>

namespace rmqha::messaging {

/// Sees every delivery of a Consumer before it can go back to its queue, also those that no handler gets.
class ReturnGuard {
public:
    ReturnGuard() = default;
    ReturnGuard(ReturnGuard const&) = delete;
    ReturnGuard& operator=(ReturnGuard const&) = delete;
    virtual ~ReturnGuard() = default;

    virtual void delivered(amqp::Delivery const& delivery) = 0;
    /// Whether it is worth waiting at the end for the deliveries that are still on their way.
    virtual bool awaits_rest() const { return true; }
    /// Also of messages that were rejected for good.
    virtual void acknowledged(std::uint64_t tag, bool multiple) = 0;
    /// Puts on disk what must survive. Throws nothing.
    virtual void secure() = 0;
    /// Throws what secure() failed with, if reading must not go on.
    virtual void require_secure() = 0;
    /// All that was not acknowledged has gone back, and its tags are void. `by_nack`: not by the end of the channel.
    virtual void returned(bool by_nack) = 0;
};

} // namespace rmqha::messaging
