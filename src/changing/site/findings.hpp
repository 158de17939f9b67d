#pragma once

#include "health/findings.hpp"
#include "site/status.hpp"

namespace rmqha::site {

inline constexpr char const* k_backlog_key = "backlog"; ///< of --accept

struct StatusLimits {
    base::milliseconds lag_max = std::chrono::seconds(30);
    std::uint64_t repeats_max = 100'000; ///< of one queue
    std::set<std::string> accepted{};    ///< gaps of coverage that are not reported
};

/// The worst first. Pure.
std::vector<health::Finding> findings_of(Status const& status, StatusLimits const& limits);

/// Those of the findings that are about messages which wait now, were meant to be covered, and have no copy or cannot
/// be counted. Pure.
std::vector<health::Finding> uncopied_findings(Status status, StatusLimits const& limits);

/// In Prometheus' text format. What is not known has no sample. Pure.
std::string metrics_of(Status const& status, std::vector<health::Finding> const& findings);

} // namespace rmqha::site
