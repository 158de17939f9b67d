#pragma once

#include "base/told.hpp"
#include "management/queue_checks.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::safety {

/// Where a consumer is connected. Both are empty for protocols without channels.
struct ConsumerPlace {
    std::string connection{};
    std::string node{};
    bool acknowledges = true;
};

/// What a queue holds, and who uses it.
struct QueueUse {
    base::Told<std::uint64_t> messages{};
    base::Told<std::uint64_t> unacknowledged{};
    base::Told<std::uint64_t> transient{}; ///< messages that are not persistent
    base::Told<std::vector<ConsumerPlace>> consumers{};
    std::string owner{};         ///< the connection of an exclusive queue; empty: not known
    bool has_statistics = false; ///< the broker collects them, so what is missing here may come soon
    bool receives = false;       ///< it is being published to; only read for a step that restarts nodes
    /// Within the last minute, from a publisher that is not known to wait for confirms.
    bool received_unconfirmed = false;
    /// It may get messages over AMQP 1.0, MQTT or STOMP, which are in no counter.
    bool may_receive_uncounted = false;
    /// Its next figures may differ: a classic queue has just grown, or a publisher has just begun, and the counters of
    /// publishers are yet to come; or a quorum queue looks empty, as it does after an election until its next tick.
    bool awaits_counters = false;
    /// The nodes on which messages for it may wait in a delayed exchange; see topology::DelayedMessages.
    std::set<std::string> delayed_on{};
    /// Of a quorum queue that has consumers, and has no dead-letter exchange.
    std::optional<std::int64_t> delivery_limit{};
    std::uint64_t redeliveries = 0;   ///< of all its messages, as far as the statistics go back
    std::uint64_t disconnections = 0; ///< of its consumers, by earlier steps of this command
};

using QueueUses = std::map<management::QueueKey, QueueUse>;

} // namespace rmqha::safety
