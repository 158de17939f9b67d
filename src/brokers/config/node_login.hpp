#pragma once

#include <string_view>

namespace rmqha::config {

/// Whether some of `text`, which is to be a node, may be a user and a password: then no message may quote it.
bool may_hold_login(std::string_view text);

} // namespace rmqha::config
