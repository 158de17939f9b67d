#pragma once

#include "messaging/consumer.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::transfer {

/// Sets ConsumeOptions::count_unacknowledged to ask the management API. The session must outlive the options.
void watch_acknowledgements(session::Session& session, messaging::ConsumeOptions& options);

} // namespace rmqha::transfer
