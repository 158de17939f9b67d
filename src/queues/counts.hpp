#pragma once

#include "health/snapshot.hpp"
#include "topology/message_count.hpp"

#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::queues {

/// What these queues of one vhost hold now, in their order; the statistics are up to ten seconds old. Changes nothing:
/// a passive declaration, which a quorum queue needs for this, is left out where it would renew an expiry or be
/// refused.
std::vector<topology::QueueCount> count_now(session::Session& session, std::vector<health::Queue> const& queues);

/// Replaces the queue's lengths by those that were counted. Pure.
void set_lengths(health::Queue& queue, topology::QueueCount const& count);

} // namespace rmqha::queues
