#pragma once

#include "management/site_objects.hpp"

#include <string_view>

namespace rmqha::management {

/// The queue that the failover controllers of a vhost share.
inline constexpr char const* k_failover_queue = "rmqha.failover";

/// Begins the name of an exchange through which moved messages keep their routing keys: see transfer::Router.
inline constexpr std::string_view k_relay_prefix = "rmqha.move.";

inline bool is_relay(std::string_view exchange)
{
    return exchange.starts_with(k_relay_prefix);
}

/// Ends the name of the queue that holds the messages of another while that is migrated in place.
inline constexpr std::string_view k_spare_suffix = ".rmqha";
/// Begins the name of the policy that keeps others off such a queue.
inline constexpr std::string_view k_shield_prefix = "rmqha-spare-";

/// Whether rmqha has set the policy for its own work, so that no file has it, and no pruning removes it.
inline bool is_own_policy(std::string_view name)
{
    return is_site_object(name) || name.starts_with(k_shield_prefix);
}

/// Held while queues of the vhost are migrated or replaced. One permission covers it and the relays of a move.
inline constexpr char const* k_queues_lock = "rmqha.move.lock.queues";

/// Whether the queue is a session::Lock. It has no messages, and plans leave it out.
inline bool is_lock_queue(std::string_view name)
{
    return name.starts_with("rmqha.") && name.contains(".lock.");
}

/// Whether rmqha has declared the queue for itself: a token, a probe, a test load or a lock.
inline bool is_own_queue(std::string_view name)
{
    return name == k_failover_queue || name.starts_with("rmqha.drill.") || name.starts_with("rmqha.bench.") ||
           name.starts_with("rmqha.end-to-end.") || is_lock_queue(name);
}

} // namespace rmqha::management
