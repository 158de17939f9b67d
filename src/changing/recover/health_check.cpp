#include "recover/health_check.hpp"

#include "base/advice.hpp"
#include "health/checks.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "output/console.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::recover {
namespace {

/// Why a login that the user has chosen gets in nowhere. The default one is not meant for a cluster on other hosts.
std::optional<std::string> refused_login(session::Session& session, health::Snapshot const& snapshot)
{
    auto const why = health::why_not_reached(snapshot);
    bool const is_refused =
        why && (why->code() == base::ExitCode::denied ||
                std::ranges::any_of(snapshot.nodes, [](auto const& one) { return one.amqp.by_tls_server; }));
    return is_refused && session.credentials().user != "guest" ? std::optional<std::string>(why->what()) : std::nullopt;
}

} // namespace

std::optional<Stuck> objection_among(std::vector<health::Finding> const& findings, Facts const& facts)
{
    static std::set<std::string> const topics{"nodes",     "partitions", "views", "alarms",
                                              "listeners", "vhosts",     "queues"};
    auto checks = health::checks();
    std::erase_if(checks, [](health::Check const& check) { return !topics.contains(check.name); });
    auto codes = health::codes_of(checks);
    codes.erase("QUEUE-CRITICAL");    // a queue on one or two nodes never has a replica to spare
    codes.erase(health::k_not_ready); // see wait_for_readiness()
    auto const is_member = [&](std::string const& name) {
        return std::ranges::any_of(facts.serving(), [&](Node const* node) { return contains(node->members, name); });
    };
    for (auto const& finding : findings) {
        bool const of_node = finding.object.node() == finding.object.text();
        if (turns_clients_away(finding)) {
            return Stuck{finding.object.node(), "it runs, but clients cannot use TLS: " + finding.evidence,
                         finding.remedy};
        }
        if (finding.severity == health::Severity::critical && codes.contains(finding.code) &&
            (!of_node || is_member(finding.object.node()))) {
            return Stuck{of_node ? finding.object.node() : facts.serving().front()->name,
                         fmt::format("{} {}: {}", finding.code, finding.object.text(), finding.evidence),
                         "For all findings, and what to do about them: " + base::command("rmqha monitor check")};
        }
    }
    return std::nullopt;
}

HealthCheck make_health_check(session::Session& session, std::vector<std::string>& doubts)
{
    return [&session, &doubts](Facts const& facts) -> std::optional<Stuck> {
        constexpr auto k_snapshot_time = std::chrono::seconds(10);
        doubts.clear();
        try {
            auto const rules = health::rules_of(session.settings());
            health::Snapshots snapshots(session, {.traffic = false,
                                                  .flow = health::FlowOptions{.thresholds = rules.thresholds},
                                                  .certificates = true,
                                                  .supervisors = health::Supervisors::of_containers});
            auto snapshot = snapshots.take(session.clock.now() + k_snapshot_time);
            if (snapshot.tunnel_failure) { // a port-forward to a pod that has been replaced fails once, and is closed
                snapshot = snapshots.take(session.clock.now() + k_snapshot_time);
            }
            auto const findings = health::findings_of(snapshot, rules);
            if (std::ranges::none_of(findings, health::turns_clients_away)) {
                if (auto const refusal = refused_login(session, snapshot)) {
                    return Stuck{facts.serving().front()->name, "it runs, but rmqha cannot log in: " + *refusal,
                                 "Correct the login of the context, or see why it is refused: " +
                                     base::command("rmqha failover diagnose")};
                }
                health::fail_unless_reached(snapshot);
            }
            for (auto const& finding : findings) {
                if (finding.severity >= health::Severity::unknown) {
                    doubts.push_back(fmt::format("{} {}: {}", finding.code, finding.object.text(), finding.evidence));
                }
            }
            return objection_among(findings, facts);
        } catch (base::Error const& error) {
            doubts = {fmt::format("alarms, listeners and vhosts were not checked, only nodes and replicas: {}",
                                  error.what())};
            return std::nullopt;
        }
    };
}

} // namespace rmqha::recover
