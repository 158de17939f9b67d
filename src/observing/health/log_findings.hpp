#pragma once

#include "health/findings.hpp"
#include "health/log_source.hpp"
#include "logs/client_errors.hpp"

namespace rmqha::health {

/// Fills in Snapshot::logs, or a gap. Ends by the deadline. Throws Interrupted.
void add_recent_logs(Snapshot& snapshot, LogSource const& source, base::TimePoint deadline, base::Stop const& stop);

/// Clients that the broker keeps refusing, and why a queue may have no consumer. Pure.
void add_log_findings(Snapshot const& snapshot, std::vector<Finding>& findings);

/// The errors of the clients that may use this queue, the worst first. Pure.
std::vector<logs::ClientError> errors_about(logs::RecentLogs const& logs, std::string const& vhost,
                                            std::string const& queue);

/// `clients of vhost "v"`, or all of them.
Object clients_object(logs::ClientError const& error);

} // namespace rmqha::health
