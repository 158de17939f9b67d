#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::base {

// RMQHA_PASSWORD, RMQHA_URI, AMQP_URL and RMQHA_VIA hold our own logins. A Command gets them only when its environment
// names them, or when RMQHA_PASS_LOGIN is true.

/// Whether `name` is one of them.
bool holds_login(std::string_view name);

/// Those that are set, as "NAME=value": for the environment of a Command that is to have them.
std::vector<std::string> login_variables();

} // namespace rmqha::base
