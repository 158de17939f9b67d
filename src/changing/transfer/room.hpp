#pragma once

#include "topology/account.hpp"
#include "transfer/move.hpp"
#include "transfer/queue_facts.hpp"

namespace rmqha::transfer {

using topology::rest_of;

/// How a move deals with the length limits of its target.
struct RoomPlan {
    std::optional<std::uint64_t> max_length{}; ///< no more is taken from the source than fits under these
    std::optional<std::uint64_t> max_bytes{};
    base::milliseconds nack_timeout{0}; ///< how long a message that the target refuses is sent again
};

struct RoomQuestion {
    MoveOrder const& order;
    QueueFacts const* target = nullptr; ///< null: each message has its own
    bool returns_are_costly = false;    ///< what goes back to the source may be dropped there
};

/// Pure.
RoomPlan plan_room(RoomQuestion const& question);

} // namespace rmqha::transfer
