#pragma once

#include "health/collect.hpp"
#include "health/snapshot.hpp"

namespace rmqha::base {
class Clock;
}

namespace rmqha::safety {

/// Of quorum queues, takes out of `online` the members that apply nothing of what they lack. They hang, on nodes that
/// run, and brokers list them as online; an idle queue does not show them. Asks again until each of those behind has
/// moved, for some seconds at most. Throws Interrupted.
void leave_out_stalled_members(health::Snapshot& snapshot, health::Answers const& answers,
                               health::CollectOptions const& options, http::Transport& transport, base::Clock& clock,
                               base::Stop const& stop);

} // namespace rmqha::safety
