#pragma once

#include "base/clock.hpp"

#include <string>

namespace rmqha::config {
struct SecretPlace;
}
namespace rmqha::output {
class Console;
}

namespace rmqha::cmd {

class Context;

/// Warns when others than the owner may read it.
void warn_if_readable(output::Console& console, std::string const& option, std::string const& path);

/// A password to set, from a file or a command. Never empty, and never a default.
std::string read_password(Context& context, config::SecretPlace const& place, base::TimePoint until);

} // namespace rmqha::cmd
