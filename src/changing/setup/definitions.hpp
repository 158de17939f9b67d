#pragma once

#include "setup/setup.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::setup {

/// Objects as RabbitMQ of this version, or a later one, imports them: each in the list of its kind. Limits of vhosts
/// are parameters there. Before RabbitMQ 3.10 a queue does not say that it is classic: clients that do not say so could
/// not declare it again, and there is no other default.
nlohmann::ordered_json definitions_of(std::vector<Object> const& objects, std::string const& version);

} // namespace rmqha::setup
