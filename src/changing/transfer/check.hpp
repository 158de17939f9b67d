#pragma once

#include "transfer/pump.hpp"

#include <cstdint>
#include <vector>

namespace rmqha::transfer {

struct Checked {
    std::uint64_t missing = 0;
    std::uint64_t read = 0;
    std::int64_t most_returns = 0; ///< the highest x-delivery-count
};

/// Reads a queue, leaves all messages in it, and counts those with these fingerprints that it does not hold. Of others,
/// or more of the same, nothing is said. Only of use while nobody else consumes. Throws as Consumer::run().
Checked check_queue(Side target, messaging::ConsumeOptions options, std::vector<std::uint64_t> expected);

} // namespace rmqha::transfer
