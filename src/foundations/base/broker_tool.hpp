#pragma once

#include "base/advice.hpp"

#include <string>
#include <string_view>
#include <vector>

// Command lines of RabbitMQ's own tools that carry users' names. All pure.
namespace rmqha::base {

/// Precedes a printed command whose arguments Debian's wrapper would change.
inline constexpr std::string_view k_as_broker_user = "sudo -u rabbitmq";

/// Whether a tool receives this argument unchanged when root calls it. Debian's package then runs the tool through
/// `su -c`, with each argument in double quotes, so a shell expands it. Called by the user rabbitmq, it does not.
bool survives_wrapper(std::string_view argument);

/// `command` followed by `names`, so that neither a name nor the value of -p or --vhost is taken for an option.
std::vector<std::string> tool_argv(std::vector<std::string> const& command, std::vector<std::string> const& names = {});

/// The same as a line for a remedy, which is safe to paste on a node's host.
Advice tool_line(std::vector<std::string> const& command, std::vector<std::string> const& names = {});

} // namespace rmqha::base
