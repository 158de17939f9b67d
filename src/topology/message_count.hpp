#pragma once

#include "base/told.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::amqp {
struct QueueState;
}

namespace rmqha::topology {

/// What a queue holds, according to the management API.
struct Depth {
    base::Told<std::uint64_t> ready;
    base::Told<std::uint64_t> unacknowledged;
    base::Told<std::uint64_t> total{}; ///< both, and the dead letters that a quorum queue holds back
    std::string type{};                ///< of the queue, which decides how old the figures can be
};

/// A queue's messages, for deciding whether it may be deleted. Where sources disagree, the larger figure counts.
struct MessageCount {
    base::Told<std::uint64_t> ready{};
    base::Told<std::uint64_t> held{}; ///< by consumers, or as dead letters
    base::Told<std::uint64_t> total{};
    bool exact = false; ///< else it may be some seconds old
};

/// Combines the management API's figures with the answer to a passive declare, if there is one. A quorum queue reports
/// to the API only at its next tick; a declare is current, but counts only ready messages. Pure.
MessageCount count_messages(Depth const& depth, std::optional<amqp::QueueState> const& declared);

} // namespace rmqha::topology
