#include "cmd/cli/orchestrator.hpp"

#include "cmd/cli/runner.hpp"

#include "config/configuration.hpp"
#include "health/snapshots.hpp"
#include "orchestrator/obstacles.hpp"
#include "output/console.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

orchestrator::Facts orchestrator_facts(session::Session& session, orchestrator::Depth depth)
{
    constexpr auto k_orchestrator_time = std::chrono::seconds(15);
    bool const is_docker = session.configuration().text("runner.kind") == "docker";
    if (!is_docker && !runs_in_pods(session)) {
        return {};
    }
    try {
        auto const names = known_names(session);
        return orchestrator::collect(
            *make_runner(session, names), names, is_docker ? orchestrator::Depth::containers : depth,
            std::min(session.deadline(base::milliseconds::max()), session.clock.now() + k_orchestrator_time),
            session.stop);
    } catch (base::Error const& error) {
        return {.gap = error.what()};
    }
}

void warn_of_obstacles(session::Session& session, orchestrator::Facts const& facts)
{
    if (auto const obstacles = orchestrator::obstacles_in(facts); !obstacles.empty()) {
        auto const& first = obstacles.front();
        session.console.warn(base::advice("{}: {}. Remedy: {}", first.node, first.reason,
                                          short_remedy(first).reaching(health::reach_of(session))));
    }
}

} // namespace rmqha::cmd
