#pragma once

#include <string>

namespace rmqha::test {

/// Prints that the running test does not apply, and why; return after it. scripts/test lists and counts these lines.
void skip(std::string const& why);

} // namespace rmqha::test
