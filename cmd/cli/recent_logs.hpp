#pragma once

#include "health/log_source.hpp"

namespace rmqha::session {
class Session;
}

namespace rmqha::cmd {

class Command;

/// --no-logs; the target must live as long as the option tree.
void add_no_logs(Command command, bool& no_logs);

/// The way to the logs, if the context says how its hosts are reached. `session` must outlive it.
health::LogSource available_logs(session::Session& session);
/// The same on the user's request: as `failover diagnose` reaches them, whatever the context says.
health::LogSource required_logs(session::Session& session);

} // namespace rmqha::cmd
