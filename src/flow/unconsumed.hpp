#pragma once

#include "flow/behaviors.hpp"
#include "flow/routes.hpp"

namespace rmqha::flow {

/// Finds out why the messages of Facts::unconsumed wait. What the broker does not say stays as a Wait has it by
/// default, which excuses nothing.
std::map<QueueKey, Wait> examine_waits(Cluster const& cluster, Thresholds const& thresholds, Request const& request,
                                       Behaviors& behaviors, Routes& routes, Ask const& ask);

} // namespace rmqha::flow
