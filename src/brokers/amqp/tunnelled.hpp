#pragma once

#include "amqp/failure.hpp"
#include "base/tunnel.hpp"

#include <functional>

namespace rmqha::amqp {

/// What ended a connection through the tunnel that was made at `began`: `failure` itself, unless the tunnel knows
/// better. Throws Interrupted.
Failure diagnosed(base::Tunnel& tunnel, base::Tunnel::Target const& target, Failure const& failure,
                  base::TimePoint began, base::Stop const& stop);

/// Connects through the tunnel, and lets `speak` log in. Throws Failure, diagnosed, and Interrupted.
void speak_through(base::Tunnel& tunnel, base::Tunnel::Target const& target, std::function<void(base::Fd)> const& speak,
                   base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::amqp
