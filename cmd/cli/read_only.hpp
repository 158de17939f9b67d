#pragma once

#include "cmd/cli/command.hpp"

// Contexts with read_only = true. Their credentials also refuse each change before it is sent.
namespace rmqha::cmd {

/// Throws Error(denied) if the chosen command would change the cluster of such a context, its messages or its hosts.
void refuse_changes_if_read_only(CLI::App& root, Context& context, Effect effect);

/// Throws Error(denied) if the context in force is read-only. `what`: a command or an option.
void require_writable_context(Context& context, std::string const& what);

} // namespace rmqha::cmd
