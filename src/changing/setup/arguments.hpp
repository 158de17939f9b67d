#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

/// The arguments of queues, as files and the command line give them. All of it is pure.
namespace rmqha::setup {

/// The value as the broker needs it: "1h", "5" and 5.0 become whole numbers where the argument takes one. Arguments
/// that rmqha does not know stay as they are. Throws Error(data), beginning with `place`, for what the broker would
/// refuse.
nlohmann::json queue_argument(std::string const& name, nlohmann::json const& value, std::string const& place);

/// The names that mean something to RabbitMQ.
std::vector<std::string> known_arguments();

/// Throws Error(usage) if `word` looks like a misspelling of a known one, or lacks its "x-". `subject`: "argument".
void refuse_misspelt(std::string const& subject, std::string const& word, std::vector<std::string> const& known);

} // namespace rmqha::setup
