#pragma once

#include "config/configuration.hpp"
#include "output/console.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// KEY=VALUE words as values by option, each of them read as settings are; a key without a value is to be taken out.
/// Throws Error(usage) naming the key.
config::Values context_changes(std::vector<std::string> const& words);

/// Throws Error(usage) when only one of node and uri changes, and the context has both: nodes of both would be taken
/// together, though they are of an old cluster and a new one.
void refuse_two_clusters(config::ContextEntry const& changed, config::Values const& changes);

/// silence=... replaces the list that the context had `before`.
void warn_of_dropped_silences(output::Console& console, config::ContextEntry const& before,
                              config::Values const& changes);

} // namespace rmqha::cmd
