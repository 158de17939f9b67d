#pragma once

#include "base/clock.hpp"

#include <string>

namespace rmqha::session {

class Session;

/// What a command must be able to reach.
enum class Service {
    amqp,
    management,
    both, ///< the management API starts before definitions are imported, and AMQP listeners after that
};

/// Why no node is ready for it; empty if one is. A node that refuses the login, or whose certificate is rejected,
/// counts as ready: waiting would not help, and the command says what is wrong. Throws Interrupted, and Error(config).
std::string why_not_ready(Session& session, Service service, base::TimePoint deadline);

} // namespace rmqha::session
