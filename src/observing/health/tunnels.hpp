#pragma once

#include "health/answers.hpp"

namespace rmqha::health {

/// Opens the way to all ports of the nodes, so that this does not count as their response time. What fails or is not
/// open by the deadline shows when the nodes are asked. Throws Interrupted.
void open_tunnels(std::vector<config::Node> const& nodes, base::TimePoint deadline, base::Stop const& stop);

/// A node that could not be asked because its tunnel failed must not be called down. Unless its peers report that it
/// is not running, this sets `tunnel_failure` and drops what all nodes answered, so that nothing is judged. Pure.
void discard_if_tunnel_failed(Answers& answers);

} // namespace rmqha::health
