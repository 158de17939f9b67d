#pragma once

#include "base/advice.hpp"
#include "topology/difference.hpp"
#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::transfer {

/// A moved message begins its TTL anew. Up to this delay, that needs no consent.
inline constexpr std::chrono::hours k_harmless_delay{1};

// What a target queue would do to the messages that are moved into it. All of it is pure.

/// The key of the difference that says that the target's settings are not known. It is no obstacle: the target is
/// watched instead, unless the key is accepted.
inline constexpr auto k_unknown_target = "unknown-target";

struct Comparison {
    QueueFacts const& source;
    QueueFacts const& target;
    topology::Model const* model = nullptr; ///< of the target's vhost, where it is known
    bool same_vhost = false;
};

/// What is lost when a target with x-expires is deleted, where an ExpiryGuard is not enough. Its behavior must be
/// known.
std::optional<topology::Difference> expiry_difference(QueueFacts const& facts);

/// For so many messages; nothing: any number.
std::vector<topology::Difference> target_differences(Comparison const& queues, std::optional<std::uint64_t> messages);

/// The differences that stop a move: losses and unknowns that are not accepted.
std::vector<topology::Difference> obstacles_among(std::vector<topology::Difference> differences,
                                                  std::set<std::string> const& accepted);

/// A loss that depends on the message, and so shows only when that is delivered.
struct Hazard {
    std::string key; ///< of --accept
    std::string text;
};
/// What is lost when the message expires in the target, and would not be in the source.
std::optional<Hazard> expiry_hazard(Comparison const& queues, std::string const& routing_key,
                                    std::string_view encoded_properties);
/// What is lost when a queue dead-letters a message by the queue's name instead of `routing_key`. `model` may be null.
std::optional<Hazard> key_hazard(topology::Model const* model, std::string const& queue,
                                 topology::QueueBehavior const& behavior, std::string const& routing_key);

/// What helps if this is why the broker refused a message: that it is too large. Otherwise empty.
base::Advice size_remedy(std::string const& failure);

} // namespace rmqha::transfer
