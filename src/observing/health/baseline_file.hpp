#pragma once

#include "health/baseline.hpp"

#include <string>

namespace rmqha::health {

/// Throws Error(data) with the path and the line. Pure.
Baseline parse_baseline(std::string const& text, std::string const& path);
/// TOML, in an order that does not change. Pure.
std::string baseline_text(Baseline const& baseline);

/// A file that is missing or damaged gives Baseline::problem.
Baseline read_baseline(std::string const& path);

/// What write_baseline() would replace; empty if there is no such file. Throws Error(usage) for a name that is not
/// read as TOML, and Error(data) for a file that is not a baseline, or is damaged.
Baseline baseline_to_replace(std::string const& path);
/// Atomically. Throws Error(unavailable).
void write_baseline(std::string const& path, Baseline const& baseline);

} // namespace rmqha::health
