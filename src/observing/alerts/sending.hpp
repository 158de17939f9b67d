#pragma once

#include "session/session.hpp"

#include "health/report.hpp"

#include <string>
#include <vector>

namespace rmqha::alerts {

/// Who besides the caller is told what counts.
struct Receivers {
    std::vector<std::string> alertmanagers; ///< base URLs; user:password@ in one is used, and never printed
    std::string cacert;                     ///< for https; empty: the system's authorities
    std::string token_file;                 ///< holds what it wants to see; empty: nothing
    base::milliseconds lifetime = std::chrono::minutes(5);
    bool per_queue = false;                                     ///< see QueueAlerts
    std::vector<std::string> commands;                          ///< for the shell: see run_hooks()
    base::milliseconds commands_time = std::chrono::seconds(2); ///< for all of them together
};

/// How long telling may take; nothing without anybody to tell.
base::milliseconds time_for(Receivers const& receivers);

/// Tells every Alertmanager what counts in the report and what has gone, and commands what they have not been told yet;
/// what they fail to take stays in the report. Returns an UNKNOWN finding about rmqha itself for each that failed, or
/// did not end by the deadline. Throws Interrupted.
std::vector<health::Finding> tell(session::Session& session, Receivers const& receivers, health::Report& report,
                                  base::TimePoint deadline);

} // namespace rmqha::alerts
