#pragma once

#include "session/management.hpp"
#include "setup/channels.hpp"
#include "setup/plan.hpp"

#include <functional>
#include <string>

namespace rmqha::setup {

// How many messages would be deleted. A classic queue tells the management API at once. A quorum queue tells it at its
// next tick, and is asked over AMQP too. What the broker does not say is left unknown.

/// Longer than the 5 s after which queues report their figures by default.
inline constexpr base::milliseconds k_tick_time = std::chrono::seconds(6);

/// Counts the queues and vhosts that the plan deletes or replaces, with their consumers and connections.
void count_deletions(session::Session& session, session::Management& api, Plan& plan);

/// Of one queue or vhost; one that does not exist has none.
MessageCount count_messages(session::Management& api, Channels& channels, Identity const& id);

} // namespace rmqha::setup
