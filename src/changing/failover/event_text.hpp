#pragma once

#include "failover/controller.hpp"

#include <string>

namespace rmqha::failover {

/// What happened, for people.
std::string words_of(Event const& event);

/// An event as a line of JSON without its end.
std::string event_line(Event const& event, std::string const& cluster);

} // namespace rmqha::failover
