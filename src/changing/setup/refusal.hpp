#pragma once

#include "http/transport.hpp"

#include <string>

namespace rmqha::setup {

/// Why the broker does not take a definition, in words. RabbitMQ 3 writes Erlang's terms as JSON, with texts as lists
/// of their characters.
std::string refusal_in_words(http::Response const& response);

} // namespace rmqha::setup
