#include "cmd/cli/options.hpp"
#include "cmd/setup/commands.hpp"

namespace rmqha::cmd {

void add_setup(Command root)
{
    auto const setup =
        root.add_command("setup", "List and change users, vhosts, exchanges, shovels and more, singly or from files");
    add_setup_list(setup);
    add_setup_change(setup);
    add_setup_plan(setup);
    add_setup_export(setup);
    add_setup_diff(setup);
    add_setup_backup(setup);
    add_setup_schema(setup);
}

} // namespace rmqha::cmd
