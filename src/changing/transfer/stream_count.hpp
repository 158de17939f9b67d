#pragma once

#include "amqp/stream_protocol.hpp"
#include "session/session.hpp"

#include <optional>

namespace rmqha::transfer {

/// amqp::count_stream_messages() at the hosts of the session's nodes, with TLS if the session has it. Nothing if no
/// stream listener answers there. Fills in the name of the cluster.
std::optional<std::uint64_t> count_stream(session::Session& session, amqp::StreamCount wanted);

} // namespace rmqha::transfer
