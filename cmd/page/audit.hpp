#pragma once

#include "audit/rules.hpp"

#include "output/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// Everything `monitor audit` has to tell; text and JSON are made of the same value.
struct Audit {
    std::string context;
    std::string cluster;
    std::chrono::system_clock::time_point time{};
    base::Duration took{};
    std::vector<audit::Rule> rules; ///< those that were looked at
    std::vector<audit::Finding> findings;
    std::vector<std::string> left_out; ///< codes given with --skip
    zones::Report zones{};
    std::size_t known = 0; ///< objects whose warnings the baseline accepts
};

/// How many rules came out how, then the findings with what to do next. Pure.
std::string audit_page(Audit const& audit, output::Layout const& options);

/// The same as JSON text, schema_version 1. Pure.
std::string audit_json(Audit const& audit);

/// A line of JSON for each finding. Pure.
std::string audit_ndjson(Audit const& audit);

} // namespace rmqha::cmd
