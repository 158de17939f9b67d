#pragma once

#include "base/told.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace rmqha::safety {

/// What a command does to nodes, or to their clients.
enum class Disturbance {
    stop,  ///< a clean shutdown, also of the RabbitMQ application alone
    drain, ///< maintenance mode
    kill,
    pause,     ///< shorter than net_ticktime; a longer one is a partition
    partition, ///< with its repair, which may restart every node
    alarm,
    close_connections,
    move_leaders, ///< the broker's rebalance, of all queues
};

/// Whether it takes the classic queues of a node down.
bool can_restart_nodes(Disturbance disturbance);

/// How a disturbance loses messages.
enum class LossCause {
    transient, ///< the messages are not persistent, or their queue is not durable
    exclusive,
    auto_delete,
    unsynchronised, ///< a mirror that lacks them may be promoted
    delivery_limit,
    unroutable,  ///< they are published while their queue is unavailable
    unconfirmed, ///< they were published without confirms, and are not on disk yet
    unchecked,   ///< some queues could not be seen
};

/// The key of --accept.
std::string key_of(LossCause cause);
std::vector<std::string> loss_keys();

/// Messages of one queue that do not survive a disturbance.
struct Loss {
    LossCause cause = LossCause::transient;
    base::Told<std::uint64_t> messages{};
    bool certain = true;            ///< else they may be lost, and `messages` is the most
    bool awaits_statistics = false; ///< the broker's next statistics may rule it out
    bool has_consumers = false;     ///< they may take the messages soon
};

/// "500 messages", "up to 500 messages", "an unknown number of messages".
std::string amount_of(Loss const& loss);
/// "not persistent", "exclusive queue".
std::string text_of(LossCause cause);

} // namespace rmqha::safety
