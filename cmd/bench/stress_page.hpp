#pragma once

#include "drill/random_faults.hpp"

#include "bench/growth.hpp"
#include "bench/result.hpp"
#include "output/layout.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::cmd {

/// What a load over a long time showed.
struct StressReport {
    bench::Result result;
    std::vector<bench::Usage> usages;
    std::vector<drill::FaultRecord> faults;
    safety::Harms losses{}; ///< of other clients, as accepted
};

/// The page of the load, how memory and descriptors grew, and what was broken. Pure.
std::string stress_page(StressReport const& report, output::Layout layout);
nlohmann::ordered_json stress_json(StressReport const& report);

} // namespace rmqha::cmd
