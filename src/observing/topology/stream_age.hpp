#pragma once

#include "session/session.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace rmqha::topology {

/// Of a max-age such as "7D". Pure. Source: check_max_age() in rabbit_amqqueue.erl.
std::optional<std::int64_t> max_age_seconds(std::string_view age);

/// Whether all messages of a stream are known to be younger than this: reading from that long ago begins at its first.
bool is_younger_than(session::Session& session, std::string const& vhost, std::string const& stream,
                     std::chrono::seconds age);

} // namespace rmqha::topology
