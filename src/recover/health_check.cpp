#include "recover/health_check.hpp"

#include "health/checks.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/console.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::recover {

std::optional<Stuck> objection_among(std::vector<health::Finding> const& findings, Facts const& facts)
{
    static std::set<std::string> const topics{"nodes",     "partitions", "views", "alarms",
                                              "listeners", "vhosts",     "queues"};
    auto checks = health::checks();
    std::erase_if(checks, [](health::Check const& check) { return !topics.contains(check.name); });
    auto codes = health::codes_of(checks);
    codes.erase("QUEUE-CRITICAL"); // a queue on one or two nodes never has a replica to spare
    auto const is_member = [&](std::string const& name) {
        return std::ranges::any_of(facts.serving(), [&](Node const* node) { return contains(node->members, name); });
    };
    for (auto const& finding : findings) {
        bool const of_node = finding.object.node() == finding.object.text();
        if (finding.severity == health::Severity::critical && codes.contains(finding.code) &&
            (!of_node || is_member(finding.object.node()))) {
            return Stuck{of_node ? finding.object.node() : facts.serving().front()->name,
                         fmt::format("{} {}: {}", finding.code, finding.object.text(), finding.evidence),
                         "For all findings, and what to do about them: rmqha monitor check"};
        }
    }
    return std::nullopt;
}

HealthCheck make_health_check(session::Session& session)
{
    return [&session](Facts const& facts) -> std::optional<Stuck> {
        constexpr auto k_snapshot_time = std::chrono::seconds(10);
        try {
            auto const snapshot =
                health::Snapshots(session, {.traffic = false}).take(session.clock.now() + k_snapshot_time);
            health::fail_unless_reached(snapshot);
            return objection_among(health::findings_of(snapshot, health::rules_of(session.settings())), facts);
        } catch (base::Error const& error) {
            session.console.warn(fmt::format(
                "alarms, listeners and vhosts were not checked, only nodes and replicas: {}", error.what()));
            return std::nullopt;
        }
    };
}

} // namespace rmqha::recover
