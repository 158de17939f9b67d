#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::site {

class Site;

/// How current the standby's definitions are. It is kept at the standby, so it outlives the active site.
struct SyncReport {
    std::uint64_t epoch = 0;
    std::chrono::system_clock::time_point time{}; ///< when the definitions of the active site were read
    std::vector<std::string> pending{};           ///< what `site run` has not carried over, in words
};

/// Nothing if there is none of this epoch. Both throw Error.
std::optional<SyncReport> read_sync_report(Site& standby, std::uint64_t epoch);
void write_sync_report(Site& standby, SyncReport const& report);

} // namespace rmqha::site
