#pragma once

#include "bench/closing_count.hpp"
#include "workload/queues.hpp"

#include <string>

namespace rmqha::workload {

/// Counts a queue of the target whose consumers have just left. A quorum queue reports the messages that are not ready
/// only every five seconds, and this waits for that. Neither a stop nor the deadline ends it.
bench::QueueContents count_contents(session::Session& session, Target const& target, std::string const& queue);

} // namespace rmqha::workload
