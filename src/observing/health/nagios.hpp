#pragma once

#include "health/report.hpp"

#include <string>

namespace rmqha::health {

/// What a Nagios plugin prints (monitoring-plugins.org, development guidelines): one line of at most 80 characters,
/// then "|" and the performance data; below it up to 25 findings, and one of each further code. What no plugin
/// may print (control characters, a "|" of its own, bytes that are not UTF-8) is replaced. Ends with a line end. Pure.
std::string nagios_text(Report const& report);

} // namespace rmqha::health
