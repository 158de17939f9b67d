#pragma once

#include "output/layout.hpp"
#include "transfer/summary.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::transfer {
struct QueueFacts;
struct ScanReport;
} // namespace rmqha::transfer

namespace rmqha::cmd {

/// What `queue inspect` has found.
struct Inspection {
    transfer::QueueFacts const& facts;
    std::vector<std::string> const& where;
    transfer::ScanReport const& scan;
    transfer::Summary const& summary;
};

// Both are pure.
std::string inspection_page(Inspection const& inspection, output::Layout layout);
nlohmann::ordered_json inspection_json(Inspection const& inspection);

} // namespace rmqha::cmd
