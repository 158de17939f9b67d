#pragma once

#include "config/settings.hpp"

#include <optional>

namespace rmqha::cmd {

class Command;

struct FlowThresholdOptions {
    std::optional<base::milliseconds> stuck_after;
    std::optional<base::milliseconds> message_age_max;
};

// The targets must live as long as the option tree.
void add_flow_thresholds(Command command, FlowThresholdOptions& options);
void add_observe(Command command, base::milliseconds& observe);

/// The options over the thresholds of the context. Throws Error(usage) for a --stuck-after that is too short.
config::Thresholds with_options(config::Thresholds thresholds, FlowThresholdOptions const& options);

} // namespace rmqha::cmd
