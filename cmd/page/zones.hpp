#pragma once

#include "output/layout.hpp"
#include "zones/report.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace rmqha::cmd {

/// A row for each zone, one for each of the first queues that may not survive every zone, and the slowest round trip.
/// Empty without zones. Pure.
std::string zones_page(zones::Report const& report, output::Layout const& layout);

/// An object with the keys "zones", "zone_queues" and "round_trips", with all queues and pairs of nodes. Pure.
nlohmann::ordered_json zones_json(zones::Report const& report);

} // namespace rmqha::cmd
