#pragma once

#include "flow/routes.hpp"

namespace rmqha::flow {

/// For the queues that may have lost messages, adds what their balance needs: their current length, and where their
/// dead letters go. What the broker does not say stays unknown. Throws what `ask` throws.
void examine_departures(std::map<QueueKey, Queue>& queues, Routes& routes, Ask const& ask);

} // namespace rmqha::flow
