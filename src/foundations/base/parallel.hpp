#pragma once

#include "base/error.hpp"

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

namespace rmqha::base {

/// For each of several jobs, why it failed.
using Failures = std::vector<std::optional<Error>>;
using Job = std::function<void(std::size_t index)>;

struct Parallelism {
    std::size_t threads = 1;
    std::function<bool()> is_throttled{}; ///< while it is, only one thread takes new jobs; may be null
};

/// Runs the jobs 0 to `count` - 1, beginning them in that order. An Error fails only its own job. But when two jobs for
/// each thread have timed out or found something unavailable, and none has succeeded in between, the rest fail with
/// the same error, untried. Any other exception is thrown when the running jobs have ended.
Failures run_parallel(std::size_t count, Parallelism const& parallelism, Job const& job);

void throw_first(Failures const& failures);

} // namespace rmqha::base
