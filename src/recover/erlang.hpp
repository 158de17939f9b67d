#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace rmqha::recover {

/// `rabbitmqctl eval` of these expressions, on one line. They see `arguments` as the binaries _1, _2 and so on. They
/// must have no comments, and no strings with blanks in a row. Pure.
std::vector<std::string> eval_command(std::string_view expressions, std::vector<std::string> const& arguments = {});

} // namespace rmqha::recover
