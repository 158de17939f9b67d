#pragma once

#include "base/clock.hpp"
#include "base/told.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace rmqha::site {

class Site;

/// The length of a running queue: current for a classic queue, as of its last tick for a quorum queue.
struct Reading {
    std::uint64_t ready = 0;
    std::uint64_t unacknowledged = 0;
    std::uint64_t total = 0;
    bool is_current = false;
    std::string leader{};

    std::uint64_t withheld() const { return total - ready - unacknowledged; }
};

/// By queue. One that is down, has no leader or does not answer is missing.
using Readings = std::map<std::string, Reading>;

Readings get_readings(Site& site, std::string const& vhost);

std::optional<std::uint64_t> total_of(Readings const& readings, std::string const& queue);

/// Whether the queue exists, and its node is known not to run. Throws Error.
bool is_on_stopped_node(Site& site, std::string const& vhost, std::string const& queue);

/// What only the management plugin's statistics have of a queue.
struct Statistics {
    std::optional<std::uint64_t> reductions{}; ///< of its process; grows with every tick of a quorum queue
    bool has_counters = false;                 ///< false until its first message, and with rates_mode = none
    base::Told<std::uint64_t> redeliveries{};  ///< not reported until a channel has delivered from it
    base::Told<std::uint64_t> published{};
    base::Told<std::uint64_t> stream_length{};
    base::Told<std::uint64_t> last_due{}; ///< of the messages that it withholds: milliseconds since the epoch
    std::set<std::string> consumers{};    ///< their channels and tags
    bool only_channels = true; ///< no consumer uses a protocol without channels, to which the next two may not apply
    std::optional<base::milliseconds> consumer_timeout{};
    bool has_own_timeouts = false; ///< a consumer has x-consumer-timeout
};

/// By queue; empty if the broker collects none.
std::map<std::string, Statistics> get_statistics(Site& site, std::string const& vhost);

/// get_readings() has no streams, since only the statistics have their lengths. Pure.
void add_streams(Readings& readings, std::map<std::string, Statistics> const& statistics);

/// Dates the readings of one queue. A quorum queue reports 0 until the first tick of a new leader, and its last length
/// for as long as it is stuck. So its reading is only as new as the last tick that was seen. Pure.
class Freshness {
public:
    /// The time before which every routed message is reflected in a reading that was requested at `requested`. The
    /// reductions must have been read in between. Nothing if the reading proves nothing.
    std::optional<base::TimePoint> as_of(Reading const& reading, std::optional<std::uint64_t> reductions,
                                         base::TimePoint requested);

private:
    std::string m_leader;
    std::optional<std::uint64_t> m_reductions;
    base::TimePoint m_previous{};
    base::TimePoint m_before_tick{};
    int m_ticks = 0; ///< since this leader was first seen
};

} // namespace rmqha::site
