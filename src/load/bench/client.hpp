#pragma once

#include "amqp/frame_listener.hpp"
#include "base/error.hpp"

#include <cstdint>
#include <string_view>

namespace rmqha::bench {

/// What a load does over one connection. A loop opens it, and again whenever it was lost. Everything is called on the
/// loop's thread, except between lost() and begin(), or before the first begin(): then all is called on another.
class Client : public amqp::FrameListener {
public:
    /// Asks the broker, over a new channel that it listens to, for what it needs before it begins; may wait. Frames are
    /// of at most `frame_max` bytes. Throws amqp::Failure, Interrupted.
    virtual void prepare(amqp::Channel& channel, std::uint32_t frame_max, base::TimePoint deadline) = 0;
    virtual void begin() = 0;
    virtual void lost() = 0;
    /// When it will have something to write without anything having arrived before; k_never: it will not.
    virtual base::TimePoint due() const = 0;
    /// Why this connection is of no use any more though it stands, and is to be opened afresh; empty while it is.
    virtual std::string_view useless() const { return {}; }
    /// No connection can be had for it. Ends the loop, by throwing that error, unless the client can do without.
    virtual void unreachable(base::Error const& error) { throw base::Error(error); }
};

} // namespace rmqha::bench
