#pragma once

// Internal to src/messaging.

#include "amqp/message.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::messaging {

/// The object "header_types" of an envelope: see envelope.hpp. Empty when all numbers are int64 or double.
nlohmann::ordered_json header_types_of(amqp::Table const& headers);

/// Gives the numbers in `headers` their types. An entry whose header is gone, or no number any more, is passed over.
/// Throws base::Error(data) for an unknown type, and for a fraction with the type of an integer.
void apply_header_types(nlohmann::ordered_json const& types, amqp::Table& headers);

} // namespace rmqha::messaging
