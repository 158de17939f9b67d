#pragma once

#include "management/types.hpp"

namespace rmqha::session {
class Management;
}

namespace rmqha::queues {

/// Asks the broker to synchronise the queue's mirrors; it does so in the background. Throws Error.
void start_sync(session::Management& api, management::Queue const& queue);
/// Throws Error.
void cancel_sync(session::Management& api, management::Queue const& queue);

} // namespace rmqha::queues
