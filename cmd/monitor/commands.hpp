#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

// What `monitor` is made of, one per subcommand, as command.hpp has it for the whole.
void add_monitor_status(Command monitor);
/// Whatever happens, `monitor check` ends with 0, 1, 2 or 3.
void add_monitor_check(Command monitor);
void add_monitor_serve(Command monitor);
void add_monitor_watch(Command monitor);
void add_monitor_views(Command monitor);
void add_monitor_audit(Command monitor);
void add_monitor_usage(Command monitor);
void add_monitor_bundle(Command monitor);
void add_monitor_record(Command monitor);
void add_monitor_diff(Command monitor);

} // namespace rmqha::cmd
