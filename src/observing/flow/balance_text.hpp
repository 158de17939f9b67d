#pragma once

#include "flow/balance.hpp"

#include <string>
#include <vector>

/// A balance in words. Pure.
namespace rmqha::flow {

/// "in the last 5 minutes"
std::string window_text(Balance const& balance);

/// ", 30 delayed, 2 dead letters", as far as there are any.
std::string withheld_text(Queue const& queue);
/// "5 ready, 2 unacknowledged", and those.
std::string length_text(Queue const& queue);

/// What was dropped, refused or is not accounted for, and why; empty if nothing was.
std::string losses_text(Balance const& balance, Queue const& queue);

/// The same of its dead letters that were not lost.
std::string dead_letters_text(Balance const& balance, Queue const& queue);

/// The same of held messages that pile up.
std::string holding_text(Balance const& balance, Queue const& queue);

/// All of it, in up to three lines.
std::vector<std::string> balance_lines(Balance const& balance, Queue const& queue);

} // namespace rmqha::flow
