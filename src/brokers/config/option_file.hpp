#pragma once

#include <string>

namespace rmqha::config {

// Files that options name. Both throw Error(config) naming the option.

std::string read_option_file(std::string const& option, std::string const& path);

/// A bearer token: the file's only line, without blanks.
std::string read_token(std::string const& option, std::string const& path);

} // namespace rmqha::config
