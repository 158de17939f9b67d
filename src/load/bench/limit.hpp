#pragma once

#include "bench/load.hpp"
#include "bench/result.hpp"

#include <optional>
#include <string>

namespace rmqha::bench {

struct Limiting {
    Limit limit = Limit::unknown;
    std::string reason;
};

/// What kept a run from being faster. `busy`: the share of the time in which the busiest of the client's threads did
/// not wait, 0 to 1.
Limiting limit_of(Result const& result, Load const& load, double busy);

/// With a rate that grows: the one up to which messages were published, and consumed, as fast as they were due; 0 when
/// they were late from the beginning. Nothing without a ramp, or when too little of it was measured to tell.
std::optional<double> knee_of(Result const& result, Load const& load);

} // namespace rmqha::bench
