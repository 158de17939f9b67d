#pragma once

#include "amqp/channel.hpp"

#include <cstddef>
#include <span>

namespace rmqha::amqp {

class Buffer;

/// A Listener that writes and reads frames itself, many at a time: for load generators, whose cost per message is next
/// to nothing that way (publish_frames.hpp, arriving_frames.hpp). Connection::listen() recognises it; login,
/// heartbeats, TLS and whatever it leaves unread stay the connection's business. Called within pump(); must not throw.
class FrameListener : public Listener {
public:
    /// Puts whole frames behind what `out` still holds of earlier ones; called whenever something could be sent.
    virtual void write_frames(Buffer& out) = 0;
    /// Takes whole frames from the front of what has arrived; returns how many bytes they were. The frame behind them
    /// is dispatched as ever, and what follows it offered again.
    virtual std::size_t read_frames(std::span<char const> arrived) = 0;
};

} // namespace rmqha::amqp
