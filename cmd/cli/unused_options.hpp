#pragma once

#include "cmd/cli/command.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// Warns of each typed option that the command cannot use, or that its other options leave without effect. Call it
/// after fill_in(). `overwritten`: see overwritten_options().
void warn_of_unused_options(CLI::App& root, Context& context, Effect effect,
                            std::vector<std::string> const& overwritten);

} // namespace rmqha::cmd
