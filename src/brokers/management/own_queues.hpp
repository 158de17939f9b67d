#pragma once

#include <string_view>

namespace rmqha::management {

/// The queue that the failover controllers of a vhost share.
inline constexpr char const* k_failover_queue = "rmqha.failover";

/// Whether rmqha has declared the queue for its own messages: a token, a probe or a test load.
inline bool is_own_queue(std::string_view name)
{
    return name == k_failover_queue || name.starts_with("rmqha.drill.") || name.starts_with("rmqha.bench.") ||
           name.starts_with("rmqha.end-to-end.");
}

} // namespace rmqha::management
