#include "cmd/monitor/commands.hpp"
#include "cmd/cli/options.hpp"

namespace rmqha::cmd {

void add_monitor(Command root)
{
    auto const monitor = root.add_command(
        "monitor", "Check the health of the cluster\n\nTo see how your cluster is doing, run \"rmqha monitor status\". Use "
                   "\"monitor check\" from Nagios or cron, \"monitor audit\" for risks in the configuration, \"cluster "
                   "status\" to compare members and versions, and \"failover detect\" to see which nodes have failed and "
                   "since when.");
    add_monitor_status(monitor);
    add_monitor_check(monitor);
    add_monitor_watch(monitor);
    add_monitor_serve(monitor);
    add_monitor_views(monitor);
    add_monitor_audit(monitor);
    add_monitor_usage(monitor);
    add_monitor_bundle(monitor);
    add_monitor_record(monitor);
    add_monitor_diff(monitor);
}

} // namespace rmqha::cmd
