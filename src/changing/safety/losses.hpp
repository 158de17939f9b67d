#pragma once

#include "safety/stop_answer.hpp"

#include <vector>

/// The rules for what a disturbance deletes. Commands ask harms_of(). All of it is pure.
namespace rmqha::safety {

inline constexpr char const* k_queue_deleted = "STOP-QUEUE-DELETED";
inline constexpr char const* k_queue_exclusive = "STOP-QUEUE-EXCLUSIVE";
inline constexpr char const* k_queue_auto_delete = "STOP-QUEUE-AUTO-DELETE";
inline constexpr char const* k_messages_transient = "STOP-MESSAGES-TRANSIENT";
inline constexpr char const* k_messages_unsynchronised = "STOP-MESSAGES-UNSYNCHRONISED";
inline constexpr char const* k_messages_unroutable = "STOP-MESSAGES-UNROUTABLE";
inline constexpr char const* k_messages_unconfirmed = "STOP-MESSAGES-UNCONFIRMED";
inline constexpr char const* k_messages_delayed = "STOP-MESSAGES-DELAYED";
inline constexpr char const* k_delivery_limit = "STOP-DELIVERY-LIMIT";
inline constexpr char const* k_consumer_auto_ack = "STOP-CONSUMER-AUTO-ACK";
inline constexpr char const* k_manual_sync = "STOP-MANUAL-SYNC";
inline constexpr char const* k_not_known = "STOP-NOT-KNOWN";

struct QueueLosses {
    std::vector<Objection> objections{};
    bool is_deleted = false; ///< certainly, so it is not merely unavailable
};
QueueLosses losses_at(health::Queue const& queue, StopFacts const& facts, StopQuestion const& question);

/// One warning for each delayed exchange that may hold messages on the question's nodes.
std::vector<Objection> delayed_messages_at(StopFacts const& facts, StopQuestion const& question);

/// What is known of the queue's use; without StopFacts::uses, only its length.
QueueUse use_of(health::Queue const& queue, StopFacts const& facts);

/// Whether the queue itself is deleted, with or without messages.
bool is_deletion(Objection const& harm);

/// Whether consumers may be disconnected while they hold messages that count towards a delivery limit.
bool requeues_counted_messages(QueueUse const& use, StopQuestion const& question);

} // namespace rmqha::safety
