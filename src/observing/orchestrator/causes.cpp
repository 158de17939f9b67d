#include "orchestrator/causes.hpp"

#include "orchestrator/obstacles.hpp"

#include <algorithm>

namespace rmqha::orchestrator {

void explain(std::vector<logs::Cause>& causes, Facts const& facts, std::chrono::system_clock::time_point now)
{
    auto const home = facts.set ? home_of_settings(facts) : "";
    for (auto& cause : causes) {
        if (cause.code == "BOOT-FAILED" && !home.empty()) {
            cause.remedy +=
                ". Its settings come from " + home + "; after a change, delete the pod to skip its back-off";
        }
    }
    auto const obstacles = obstacles_in(facts);
    if (obstacles.empty()) {
        return;
    }
    auto const& first = obstacles.front();
    bool const is_renamed = first.kind == Obstacle::Kind::renamed;
    std::erase_if(causes, [&](logs::Cause const& one) {
        bool const is_symptom =
            one.code == "BOOT-FAILED" || one.code == "BOOT-UNFINISHED" || one.code == "PEERS-MISSING";
        bool const is_explained = (one.code == "NODE-LOST" || one.code == "NODE-DOWN") &&
                                  std::ranges::count(obstacles, one.nodes.front(), &Obstacle::node) > 0;
        return is_explained || (is_symptom && std::ranges::count(one.nodes, first.waits_for) > 0);
    });
    auto const time = std::chrono::floor<logs::Time::duration>(now);
    logs::Cause cause{.code = is_renamed ? "NODE-RENAMED" : "POD-BLOCKED",
                      .certainty = logs::Certainty::certain,
                      .first = time,
                      .last = time,
                      .nodes = {},
                      .summary = first.node + ": " + first.reason,
                      .evidence = {},
                      .remedy = short_remedy(first)};
    for (auto const& one : obstacles) {
        if (one.kind == first.kind) {
            cause.nodes.push_back(one.node);
        }
    }
    causes.insert(causes.begin(), std::move(cause));
}

} // namespace rmqha::orchestrator
