#pragma once

#include "queues/listing.hpp"
#include "topology/message_count.hpp"

#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::queues {

/// More queues are not counted one by one.
inline constexpr std::size_t k_most_counted = 10;

enum class Counted {
    messages,
    all,       ///< consumers too
    all_exact, ///< and a quorum queue that looks empty, but may have consumers, is counted after its next tick
};

/// What these queues of one vhost hold now, in their order; the statistics are up to ten seconds old. Changes nothing:
/// a passive declaration, which a quorum queue needs for this, is left out where it would renew an expiry or be
/// refused.
std::vector<topology::QueueCount> count_now(session::Session& session, std::vector<health::Queue> const& queues,
                                            Counted counted = Counted::messages);

/// Replaces the queue's lengths by those that were counted. Pure.
void set_lengths(health::Queue& queue, topology::QueueCount const& count);

/// Both, for those of the queues that can be counted: no stream, and none that is down.
void refresh_counts(session::Session& session, std::vector<Listed*> const& listed, Counted counted);

} // namespace rmqha::queues
