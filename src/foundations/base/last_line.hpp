#pragma once

#include <string>

namespace rmqha::base {

/// The last line of a program's output, without its line end or full stop. Pure.
std::string last_line(std::string text);

} // namespace rmqha::base
