#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

void add_setup_plan(Command setup);
void add_setup_export(Command setup);
void add_setup_diff(Command setup);
void add_setup_schema(Command setup);
void add_setup_backup(Command setup);

} // namespace rmqha::cmd
