#pragma once

#include "cmd/cli/command.hpp"

#include "queues/choice.hpp"

#include <cstdint>
#include <optional>

namespace rmqha::cmd {

/// `queue status --wait`: until the queues have so many consumers or, without a number, until they are empty.
base::ExitCode wait_for_counts(Context& context, queues::Choice const& choice, std::optional<std::uint64_t> consumers,
                               base::TimePoint deadline);

} // namespace rmqha::cmd
