#pragma once

namespace rmqha::cmd {

class Command;

void add_context_import(Command context);

} // namespace rmqha::cmd
