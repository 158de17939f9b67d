#pragma once

#include "setup/form.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::setup {

/// For an entry of the broker's own definitions. Throws Error(protocol) if it lacks a field that every release reports:
/// the default in its place would be written back.
void require_reported_fields(nlohmann::json const& entry, Form const& form, std::string const& place);

} // namespace rmqha::setup
