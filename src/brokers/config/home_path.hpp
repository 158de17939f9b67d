#pragma once

#include <string>

namespace rmqha::config {

/// `path` with the home folder in place of a "~" that begins it, which shells leave alone in most places.
std::string with_home(std::string const& path);

} // namespace rmqha::config
