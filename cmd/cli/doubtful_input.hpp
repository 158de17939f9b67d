#pragma once

#include "cmd/cli/command.hpp"

// Input that may not be what was meant is refused before the command begins. Each of these throws Error(usage).
namespace rmqha::cmd {

/// For an empty value that its option's help gives no meaning, and for an option that chooses something and was typed
/// twice with different values. Call it before fill_in().
void refuse_doubtful_options(CLI::App& root);

/// For an empty variable that would have named the cluster. Before a change, also for one that would have narrowed it,
/// and for a misspelt name of a variable that the command reads; other misspelt names get a warning. `environment`:
/// entries "NAME=VALUE", up to a null.
void refuse_doubtful_variables(CLI::App& root, Traits const& traits, Context& context, char const* const* environment);

} // namespace rmqha::cmd
