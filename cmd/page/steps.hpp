#pragma once

#include "recover/procedure.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// The command lines, as a person would type them.
std::vector<std::string> command_lines(std::vector<procedure::Command> const& commands, runner::Runner const& runner);

} // namespace rmqha::cmd
