#include "cmd/cli/flow_options.hpp"

#include "cmd/cli/options.hpp"

#include "flow/phrases.hpp"

namespace rmqha::cmd {

void add_flow_thresholds(Command command, FlowThresholdOptions& options)
{
    command.add_duration("--stuck-after", options.stuck_after,
                         "time without an acknowledgement after which a consumer is stuck (default 15m)");
    command.add_duration("--message-age-max", options.message_age_max,
                         "maximum age of the message at the head of a classic queue (default: not checked)");
}

void add_observe(Command command, base::milliseconds& observe)
{
    command.add_duration("--observe", observe, "compare the counters over this time, to find consumers that are stuck");
}

config::Thresholds with_options(config::Thresholds thresholds, FlowThresholdOptions const& options)
{
    thresholds.stuck_after = options.stuck_after.value_or(thresholds.stuck_after);
    if (thresholds.stuck_after < config::k_least_stuck_after) {
        throw base::Error(base::ExitCode::usage,
                          "--stuck-after: must be at least " + flow::span_text(config::k_least_stuck_after),
                          "The broker's statistics can be ten seconds old.");
    }
    if (options.message_age_max) {
        thresholds.message_age_max = options.message_age_max;
    }
    return thresholds;
}

} // namespace rmqha::cmd
