#pragma once

#include "base/advice.hpp"
#include "output/layout.hpp"
#include "usage/facts.hpp"

#include <nlohmann/json_fwd.hpp>

namespace rmqha::cmd {

struct UsageReport {
    usage::Facts facts;
    base::Reach reach{};
    std::size_t rows = 5; ///< of each list
};

// Both pure.
std::string usage_page(UsageReport const& report, output::Layout layout);
nlohmann::ordered_json usage_json(UsageReport const& report);

} // namespace rmqha::cmd
