#pragma once

#include "health/report.hpp"

#include <string>
#include <vector>

namespace rmqha::alerts {

/// A JSON document, in one line, for each finding that has begun or changed its severity, and for each that has gone;
/// for no command yet. Pure.
std::vector<health::Notice> notices_of(health::Report const& report);

/// Adds these, for each of the commands, to what the report has left to tell them. What is new of a problem takes the
/// place of what was left of it. Pure.
void add_notices(health::Report& report, std::vector<std::string> const& commands);

} // namespace rmqha::alerts
