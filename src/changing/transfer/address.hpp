#pragma once

#include "amqp/message.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::transfer {

/// An entry of the header x-death: where a dead letter was, and how it had got there.
struct Death {
    std::string queue;
    std::string reason;
    std::string exchange;
    std::vector<std::string> routing_keys; ///< never empty: the key, then those of the header CC
    std::optional<std::int64_t> count{};   ///< how often it has died there for this reason
    std::optional<std::uint64_t> time{};   ///< seconds since 1970
    bool had_expiration = false;           ///< of its own, which dead-lettering has removed

    /// For people.
    std::string place() const { return queue.empty() ? "exchange " + exchange : queue; }
    bool operator==(Death const&) const = default;
};

/// The newest first, up to the first entry that cannot be read.
std::vector<Death> deaths_of(amqp::Table const& headers);

/// The reason of an origin that an application has recorded.
inline constexpr std::string_view k_failed = "failed";

/// Where a message has last failed: as the header `own_header` names it, else as a known application has recorded it,
/// else its newest death. Where an application has recorded only exchange and key, the queue is empty.
std::optional<Death> origin_of(amqp::Table const& headers, std::string_view own_header = {});

/// How often a quorum queue has taken the message back: its header x-delivery-count. 0 without one.
std::int64_t returns_of(amqp::Table const& headers);
std::int64_t returns_of(std::string_view encoded_properties);

/// The place of a message in the stream that has delivered it: its header x-stream-offset.
std::optional<std::uint64_t> offset_of(amqp::Table const& headers);

/// Whether queues add this header when they deliver a message.
bool is_delivery_header(std::string_view name);

/// 64 bits that tell messages apart by routing key, body and the bytes of their properties. Left out is what brokers
/// change: the order of headers, delivery headers, BCC, and the headers on dead-lettering.
std::uint64_t fingerprint(std::string_view routing_key, std::string_view encoded_properties, std::string_view body);

} // namespace rmqha::transfer
