#pragma once

#include "maintenance/rolling.hpp"
#include "maintenance/running_links.hpp"
#include "procedure/procedure.hpp"

#include <optional>
#include <set>
#include <string>

namespace rmqha::maintenance {

// In the journal.
inline constexpr auto* k_finished = "finished";
inline constexpr auto* k_serves = "serves"; ///< a node that was stopped is back

/// A restart that was interrupted.
struct Unfinished {
    Wall since{};
    std::set<std::string> stopped{}; ///< nodes that were not seen to serve since
    std::set<std::string> started{}; ///< nodes that it has started
    LinkCounts links{};              ///< as they were at its beginning
};

/// Writes that a restart begins: one that ends early goes on from there.
void begin_restart(procedure::Journal const& journal, Wall now, LinkCounts const& links = {});

/// The last restart, unless it came to its end, or began more than a day before `now`. Nothing else would tell who
/// stopped a node.
std::optional<Unfinished> unfinished(procedure::Journal const& journal, Wall now);

} // namespace rmqha::maintenance
