#pragma once

#include "policy/effective.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::policy {

/// The policies of these vhosts as parse_desired() reads them back, sorted by vhost, kind and name: the same policies
/// always give the same text.
struct Exported {
    std::vector<Policy> policies;
    std::vector<std::string> vhosts; ///< the file speaks for them, with or without policies
};

std::string to_toml(Exported exported);
/// One of its entries, after an empty line.
std::string to_toml(Policy const& policy);
/// As RabbitMQ imports definitions: operator policies are parameters there.
nlohmann::ordered_json to_definitions(Exported exported);
/// As parse_desired() reads a file of this name: TOML when it ends in .toml, else definitions.
std::string to_file(std::string const& path, Exported exported);

/// A whole number as one, others with their fraction.
nlohmann::ordered_json number_json(double number);

} // namespace rmqha::policy
