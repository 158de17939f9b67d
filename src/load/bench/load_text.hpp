#pragma once

#include "bench/body_sizes.hpp"
#include "bench/schedule.hpp"

#include <string>

namespace rmqha::bench {

// How sizes and rates are written. `option` is what errors name; they are Error(usage).

/// "100", "16,1KiB,64KiB" (in turn), "100..10KiB" (any between them). Each holds a stamp at least, and at most 64 MiB.
BodySizes parse_body_sizes(std::string const& text, std::string const& option);

/// "5000", or "0..50000", which takes `ramp` to get there: 0 when none was given.
Rate parse_rate(std::string const& text, base::Duration ramp, std::string const& option);

} // namespace rmqha::bench
