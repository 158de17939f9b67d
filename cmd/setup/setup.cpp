#include "cmd/cli/options.hpp"
#include "cmd/setup/commands.hpp"

namespace rmqha::cmd {

void add_setup(Command root)
{
    auto const setup =
        root.add_command("setup", "Plan and apply a cluster's definitions from files: users, vhosts, queues, policies");
    add_setup_plan(setup);
    add_setup_export(setup);
    add_setup_diff(setup);
    add_setup_backup(setup);
    add_setup_schema(setup);
}

} // namespace rmqha::cmd
