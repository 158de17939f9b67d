#pragma once

#include "cmd/cli/command.hpp"

namespace rmqha::cmd {

/// Reports each typed option that the chosen command cannot use, by its Traits, or that other options leave without
/// effect, by the rules on the options. Throws Error(usage) for a safeguard, and warns of any other. Call it after
/// fill_in().
void check_unused_options(CLI::App& root, Behaviours const& behaviours, Context& context);

} // namespace rmqha::cmd
