#include "topology/message_count.hpp"

#include "amqp/channel.hpp"

#include <algorithm>

namespace rmqha::topology {

MessageCount count_messages(Depth const& depth, std::optional<amqp::QueueState> const& declared)
{
    MessageCount count{.ready = depth.ready, .total = depth.total};
    if (depth.total && depth.ready) {
        count.held = *depth.total - std::min(*depth.total, *depth.ready);
    }
    count.exact = depth.total && depth.type != "quorum" && depth.type != "stream";
    if (!declared) {
        return count;
    }
    std::uint64_t const ready_now = declared->messages;
    if (!count.held) { // a queue that has not had its first tick, or cannot answer: then its 0 means nothing
        return ready_now > 0 ? MessageCount{.ready = ready_now, .total = ready_now} : MessageCount{};
    }
    count.ready = std::max(*depth.ready, ready_now);
    count.total = std::max(*depth.total, *count.held + ready_now);
    if (depth.type == "quorum") {
        count.exact = count.held == 0U && declared->consumers == 0 && ready_now >= *depth.ready;
    }
    return count;
}

} // namespace rmqha::topology
