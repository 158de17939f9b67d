#pragma once

#include "base/error.hpp"

#include <string>
#include <string_view>

namespace rmqha::config {

/// The TOML parser takes stack for each part of a dotted key, and has no limit of its own.
inline constexpr int k_most_key_parts = 32;

/// Throws Error(`code`) naming path and line when a key in the text has more. Linear; for any text.
void require_short_keys(std::string_view toml, std::string const& path, base::ExitCode code);

} // namespace rmqha::config
