#pragma once

#include <string>

namespace rmqha::cmd {

/// Adds a paragraph to a command's summary that says which command to run for a cluster's health.
inline std::string with_health_commands(std::string const& summary)
{
    return summary + "\n\nTo see how your cluster is doing, run \"rmqha monitor status\". Use \"monitor check\" from "
                     "Nagios or cron, \"monitor audit\" for risks in the configuration, \"cluster status\" to compare "
                     "members and versions, and \"failover detect\" to see which nodes have failed and since when.";
}

} // namespace rmqha::cmd
