#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::policy {

/// A key as TOML has it, in quotes if it needs them.
std::string toml_key(std::string const& key);
/// A value on one line.
std::string toml_value(nlohmann::json const& value);

} // namespace rmqha::policy
