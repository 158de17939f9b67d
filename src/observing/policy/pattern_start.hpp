#pragma once

#include <string>
#include <string_view>

namespace rmqha::policy {

/// What every name that matches a pattern begins with, as far as that is easily seen: "orders.eu" of
/// "^orders\.eu[0-9]". Empty when the pattern may match other beginnings.
std::string start_of(std::string_view pattern);

} // namespace rmqha::policy
