#pragma once

#include "runner/runner.hpp"
#include "zones/report.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::zones {

/// The command that times calls between each two of these nodes, over the connections that Raft uses. Any node can run
/// it. Pure.
std::vector<std::string> round_trip_command(std::set<std::string> const& nodes);

/// Runs that on the host of the first running node where it works. Throws only Interrupted.
RoundTrips measure_round_trips(health::Snapshot const& snapshot, runner::Runner& runner, base::TimePoint deadline,
                               base::Stop const& stop);

} // namespace rmqha::zones
