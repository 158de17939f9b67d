#pragma once

#include <nlohmann/json_fwd.hpp>

namespace rmqha::setup {

/// JSON Schema (draft 7, which editors know) of the files that parse_setup() reads.
nlohmann::ordered_json schema();

} // namespace rmqha::setup
