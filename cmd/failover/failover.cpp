#include "cmd/failover/commands.hpp"
#include "cmd/cli/options.hpp"

namespace rmqha::cmd {

void add_failover(Command root)
{
    auto const failover =
        root.add_command("failover", "Detect failed nodes, find the cause in their logs, route traffic around them, recover them, and test failover");
    add_failover_detect(failover);
    add_failover_can_stop(failover);
    add_failover_run(failover);
    add_failover_drill(failover);
    add_failover_recover(failover);
    add_failover_history(failover);
    add_failover_diagnose(failover);
}

} // namespace rmqha::cmd
