#pragma once

#include "site/facts.hpp"
#include "site/probe.hpp"

namespace rmqha::site {

// A classic queue lives on one node. While that is down, neither copies nor clients can use the queue, so a standby
// that takes over declares it again on another.

/// The applications' queues on stopped nodes. Throws Error.
std::vector<QueueKey> stranded_queues(Site& site, SiteFacts const& facts, Record const& record);

/// Deletes them, and declares them with their bindings. Their definitions are on the broker meanwhile, so a call
/// without queues finishes one that was interrupted. Throws Error.
void replace_stranded(Site& site, std::vector<QueueKey> const& queues);

} // namespace rmqha::site
