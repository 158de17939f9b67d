#pragma once

#include "alerts/sending.hpp"

namespace rmqha::output {
class Console;
}

namespace rmqha::cmd {

class Command;

/// Adds them under a heading of their own. `options` must live as long as the option tree.
void add_alert_options(Command command, alerts::Receivers& options);

/// For the commands whose findings can be about queues.
void add_alert_per_queue(Command command, alerts::Receivers& options);

/// Throws Error(usage) for what cannot be. Warns of a token that others may read.
void check_receivers(alerts::Receivers const& options, output::Console& console);

/// For --dry-run: says who would be notified, and takes them out of `options`.
void withhold_alerts(alerts::Receivers& options, output::Console& console);

} // namespace rmqha::cmd
