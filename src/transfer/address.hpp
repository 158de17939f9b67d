#pragma once

#include "amqp/message.hpp"

#include <cstdint>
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

    bool operator==(Death const&) const = default;
};

/// The newest first, up to the first entry that cannot be read.
std::vector<Death> deaths_of(amqp::Table const& headers);

/// How often a quorum queue has taken the message back: its header x-delivery-count. 0 without one.
std::int64_t returns_of(amqp::Table const& headers);
std::int64_t returns_of(std::string_view encoded_properties);

/// Whether queues add this header when they deliver a message.
bool is_delivery_header(std::string_view name);

/// 64 bits that tell messages apart by routing key, body and the bytes of their properties. Left out is what brokers
/// change: the order of headers, delivery headers, BCC, and the headers on dead-lettering.
std::uint64_t fingerprint(std::string_view routing_key, std::string_view encoded_properties, std::string_view body);

} // namespace rmqha::transfer
