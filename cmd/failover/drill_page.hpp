#pragma once

#include "drill/verdict.hpp"

#include "output/layout.hpp"
#include "safety/harms.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// What a drill was and showed.
struct DrillReport {
    std::string cluster;    ///< what it calls itself, or the first node
    std::string queue_type; ///< "quorum", "classic", "mirrored"
    bool confirms = true;
    std::vector<drill::RoundResult> rounds;
    std::vector<std::string> broken_limits;
    std::string doubt{};    ///< see drill::doubt_of()
    safety::Harms losses{}; ///< of other clients, as accepted

    bool passed() const { return broken_limits.empty() && doubt.empty(); }

    /// A time that only confirms tell; nothing without them.
    std::optional<base::Duration> by_confirms(std::optional<base::Duration> const& time) const
    {
        return confirms ? time : std::nullopt;
    }
};

/// A row for each round, then, of a drill of one round, two tables of its publishers; totals and verdict. Pure.
std::string drill_page(DrillReport const& report, output::Layout layout);

/// The same facts, and the timeline of each publisher; times count from the fault.
nlohmann::ordered_json drill_json(DrillReport const& report);

/// One self-contained HTML page: a row of figures and a timeline for each round. Pure.
std::string drill_html(DrillReport const& report);

} // namespace rmqha::cmd
