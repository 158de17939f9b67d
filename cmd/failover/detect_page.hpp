#pragma once

#include "cmd/page/status.hpp"

#include "failover/sightings.hpp"

#include <chrono>
#include <string>

namespace rmqha::cmd {

/// Everything `failover detect` has to tell; text and JSON are made of the same value.
struct DetectReport {
    std::string context; ///< names the cluster when it has no name of its own; may be empty
    std::string cluster;
    std::chrono::system_clock::time_point taken{};
    base::Duration took{};
    health::Detection detection;
    failover::Sightings sightings; ///< this look included
};

/// A node has failed.
bool any_failed(DetectReport const& report);
/// None has, and that is known; those in maintenance run, too.
bool all_run(DetectReport const& report);

/// A row for each node; below it what is wrong, since when, and what to do; with `explain` what each way of asking
/// ended with. Pure.
std::string detect_page(DetectReport const& report, PageOptions const& options);

/// The same as JSON text, schema_version 1. Pure.
std::string detect_json(DetectReport const& report, bool indented);

} // namespace rmqha::cmd
