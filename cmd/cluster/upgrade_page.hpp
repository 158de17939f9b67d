#pragma once

#include "cmd/page/status.hpp"

#include "base/advice.hpp"
#include "maintenance/upgrade.hpp"
#include "output/layout.hpp"

#include <chrono>
#include <string>

namespace rmqha::cmd {

/// Everything `cluster upgrade-check` reports; text and JSON are made of the same value.
struct UpgradeReport {
    std::string cluster; ///< its name; may be empty
    std::chrono::system_clock::time_point taken{};
    maintenance::Upgrade upgrade;
    base::Reach reach{};
    bool in_pods = false;
};

/// The verdict on the next step, all steps, and what has to be done before each. Pure.
std::string upgrade_page(UpgradeReport const& report, output::Layout layout);

/// The same as JSON text, schema_version 1. Pure.
std::string upgrade_json(UpgradeReport const& report, bool indented);

} // namespace rmqha::cmd
