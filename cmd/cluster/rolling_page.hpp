#pragma once

#include "cmd/page/comparison.hpp"

#include "base/advice.hpp"
#include "output/layout.hpp"
#include "recover/decision.hpp"
#include "safety/harms.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// What a rolling restart or upgrade has done, or in a dry run would do.
struct RollingReport {
    struct Planned {
        std::string node;
        bool done = false;                 ///< it was restarted already, or runs the new version
        std::string obstacle{};            ///< why the cluster cannot spare it now; empty: it can
        std::vector<std::string> commands; ///< as a person would type them
        std::size_t unreplicated = 0;      ///< queues without a replica that come back with it
        std::string zone{};                ///< empty: not known
        bool is_down = false;
        safety::Harms losses{};
    };
    bool dry_run = false;
    std::vector<Planned> plan;          ///< of a dry run
    std::vector<std::string> restarted; ///< by this call
    std::size_t nodes = 0;              ///< to be restarted, those that were already included
    std::string rebalance_problem{};    ///< why leaders were not spread at the end
    base::Advice next_step{};           ///< once all is done
    std::optional<procedure::Stuck> stuck;
    safety::Harms losses{}; ///< by this call
    std::optional<recover::Comparison> comparison{};
};

/// "2 queues without a replica will be unavailable while it is stopped"
std::string unreplicated_text(std::size_t queues);

base::Advice rolling_page(RollingReport const& report, output::Layout layout);
std::string rolling_json(RollingReport const& report, bool indented);

} // namespace rmqha::cmd
