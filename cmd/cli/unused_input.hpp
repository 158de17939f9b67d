#pragma once

#include "cmd/cli/options.hpp"

#include <string>

// Warnings of what was typed, and does not do what it seems to. Variables and contexts are shared by all commands, and
// get none.
namespace rmqha::cmd {

/// Null if they are refused, which the command will report.
config::Settings const* valid_settings(Context& context);

/// If the option was typed: "--count has no effect: " and `reason`, which names the way to what was probably meant.
void warn_if_typed(Context& context, std::string const& option, std::string const& reason);

/// If --vhost was typed. `reason` follows "--vhost does not limit this command: ".
void warn_of_unused_vhost(Context& context, std::string const& reason);

} // namespace rmqha::cmd
