#pragma once

#include <string>

namespace rmqha::base {

/// 4 or 6 for an IP address, 0 for a host name and all else. Pure.
int ip_version(std::string const& text);

} // namespace rmqha::base
