#pragma once

#include "flow/facts.hpp"

#include <chrono>
#include <optional>

/// Where the messages of a queue have gone. The broker counts no rejected, expired or dropped message of a queue, so
/// they are what is left over; counters and lengths are sampled at different moments, so these are lower bounds. Pure.
namespace rmqha::flow {

inline constexpr std::chrono::seconds k_balance_window = std::chrono::minutes(5);

struct Balance {
    std::chrono::seconds window{};
    std::uint64_t published = 0; ///< over AMQP 0-9-1, refused ones included
    std::uint64_t arrived = 0;   ///< besides those, at least: dead letters, and what other protocols have published
    std::uint64_t acknowledged = 0;
    std::uint64_t auto_acknowledged = 0;
    std::uint64_t redelivered = 0;
    bool counts_consumers = true; ///< false: one uses a protocol whose acknowledgements the broker does not count
    bool counts_losses = true;    ///< false: a node's counters are missing

    std::uint64_t piled_up = 0; ///< by which the held messages have grown in the last minute, if they did so steadily

    // Why messages have left without an acknowledgement
    std::uint64_t failed = 0;     ///< after a delivery
    bool failed_at_limit = false; ///< by the delivery limit, not by a rejection
    std::uint64_t unread = 0;     ///< before a delivery, by one of the following
    bool may_expire = false;
    bool may_overflow = false;

    // What has become of those
    std::uint64_t dead_lettered = 0;
    bool counts_arrivals = false; ///< the dead letters were seen in their targets
    std::uint64_t dropped = 0;

    std::uint64_t refused = 0; ///< publishes, because it was full
    std::uint64_t unaccounted = 0;

    bool has_losses() const { return dropped + refused + unaccounted > 0; }
};

/// Nothing for a stream, which keeps what was read, and without samples.
std::optional<Balance> balance_of(Queue const& queue, Facts const& facts,
                                  std::chrono::seconds window = k_balance_window);

/// Whether it may have lost messages by its own counters, so that its dead letters and its current length matter.
bool may_have_lost(Queue const& queue);

/// Deliveries to consumers since the last acknowledgement, which they no longer hold.
struct FailedDeliveries {
    std::uint64_t count = 0;
    std::uint64_t redelivered = 0;
    std::chrono::seconds span{}; ///< since the first of them
};
/// Nothing unless they go on. A look at the messages, or one lost connection, is a single burst.
std::optional<FailedDeliveries> failed_deliveries(Queue const& queue);

} // namespace rmqha::flow
