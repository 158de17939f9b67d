#pragma once

#include "queues/choice.hpp"
#include "topology/message_count.hpp"

#include <cstdint>
#include <string>
#include <vector>

// Waiting for queues of the session's vhost to drain or to get consumers, by counts of now and not by statistics.
namespace rmqha::queues {

struct AwaitedQueue {
    std::string name;
    topology::Count messages{};
    base::Told<std::uint64_t> consumers{};
};

struct Awaited {
    std::vector<AwaitedQueue> queues{}; ///< as last seen
    std::string obstacle{};             ///< what was still waited for at the deadline; empty: nothing
};

/// Until they have no message that is ready, unacknowledged or delayed, and none waits in a queue without consumers
/// that dead-letters into them, or in a delayed exchange. Throws Error(no) if one does not exist, none matches, or a
/// named one is a stream.
Awaited await_empty(session::Session& session, Choice const& choice, base::TimePoint deadline);

/// Until each has at least so many consumers. They need not exist yet: workers declare their queues.
Awaited await_consumers(session::Session& session, Choice const& choice, std::uint64_t least, base::TimePoint deadline);

} // namespace rmqha::queues
