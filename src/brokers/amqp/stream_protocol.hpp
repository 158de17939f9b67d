#pragma once

#include "amqp/connection.hpp"

#include <cstdint>
#include <string>

namespace rmqha::amqp {

struct StreamCount {
    std::string cluster_name; ///< a server with another one is not sent the login
    std::string stream;
    std::uint64_t end = 0;        ///< an offset: the stream has a message at or after the one before it
    bool completes_chunk = false; ///< count the rest of the chunk that it ends in, too
};

/// The messages of a stream before an offset. Over AMQP, neither the offsets that consumers have stored nor compressed
/// batches are delivered, and both leave the same gap; the chunks of the stream protocol tell them apart. `target` is a
/// listener for that protocol on a node with a member of the stream. Throws Failure and Interrupted.
/// Source: PROTOCOL.adoc of the plugin rabbitmq_stream.
std::uint64_t count_stream_messages(Target const& target, OpenOptions const& options, StreamCount const& wanted,
                                    base::Stop const& stop);

} // namespace rmqha::amqp
