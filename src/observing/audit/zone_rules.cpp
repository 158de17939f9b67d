#include "audit/judging.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::audit {
namespace {

using zones::Survives;

// From RabbitMQ's clustering guide: below the first, the defaults work; above the second, nodes should not be
// clustered.
constexpr base::milliseconds k_slow_round_trip{10};
constexpr base::milliseconds k_unusable_round_trip{100};

struct ZoneQueueRule {
    char const* code;
    bool replicated; ///< which queues it is about
};

base::Advice zone_queue_remedy(zones::QueueSurvival const& queue)
{
    if (queue.type == "classic") {
        return "replace them by quorum queues: " + base::command("rmqha queue migrate --plan");
    }
    return base::command("rmqha queue repair --all {}", vhost_option(queue.vhost));
}

/// "first bring back rabbit@a; then, if needed: ": a node that is down counts as lost along with each zone.
std::string first_bring_back(Facts const& facts)
{
    std::vector<std::string> down;
    std::ranges::set_difference(facts.snapshot.members.known(), facts.snapshot.running, std::back_inserter(down));
    return down.empty() ? "" : fmt::format("first bring back {}; then, if needed: ", fmt::join(down, ", "));
}

Findings zone_queue_findings(Facts const& facts, ZoneQueueRule const& rule)
{
    auto const& survival = facts.zones.survival;
    auto const first = first_bring_back(facts);
    Findings findings;
    for (auto const& [zone, cluster] : survival.cluster) {
        std::map<base::Advice, Seen> lost;   // by remedy
        std::map<std::string, Seen> unknown; // by reason
        for (auto const& queue : survival.queues) {
            auto const& outcome = queue.without.at(zone);
            if (queue.replicated != rule.replicated || outcome.survives == Survives::yes) {
                continue;
            }
            auto const remedy = cluster.survives == Survives::no ? "" : first + zone_queue_remedy(queue);
            (outcome.survives == Survives::no ? lost[remedy] : unknown[outcome.reason])
                .add(fmt::format(R"(queue "{}" in vhost "{}")", queue.name, queue.vhost));
        }
        for (auto const& [remedy, queues] : lost) {
            findings.push_back(
                queues.finding(rule.code, Severity::warning, "unavailable without zone " + zone, remedy));
        }
        for (auto const& [reason, queues] : unknown) {
            findings.push_back(queues.finding(rule.code, Severity::unknown,
                                              fmt::format("may be unavailable without zone {}: {}", zone, reason), {}));
        }
    }
    if (!survival.unlisted.empty()) {
        findings.push_back({rule.code, Severity::unknown, {"cluster"}, 1, survival.unlisted, {}});
    }
    return findings;
}

} // namespace

std::vector<Rule> applicable_rules(std::vector<Rule> chosen, zones::Layout const& layout)
{
    std::erase_if(chosen, [&](Rule const& rule) {
        return rule.code == k_zone_unknown ? !layout.in_use() && layout.kubernetes_problem.empty()
                                           : rule.code.starts_with("AUDIT-ZONE-") && layout.nodes.empty();
    });
    return chosen;
}

Findings zone_unknown(Facts const& facts)
{
    auto const& layout = facts.zones.layout;
    Findings findings;
    for (auto const& [node, reason] : layout.unknown) {
        findings.push_back(
            {k_zone_unknown, Severity::unknown, {node}, 1, "its zone is not known: " + reason, zones::k_zone_remedy});
    }
    if (!layout.kubernetes_problem.empty()) {
        findings.push_back(
            skipped(k_zone_unknown, layout.kubernetes_problem, "check that kubectl may get pods and nodes"));
    }
    return findings;
}

Findings zone_cluster(Facts const& facts)
{
    constexpr auto* k_code = "AUDIT-ZONE-CLUSTER";
    Findings findings;
    for (auto const& [zone, outcome] : facts.zones.survival.cluster) {
        if (outcome.survives == Survives::no) {
            findings.push_back(
                {k_code,
                 Severity::warning,
                 {"zone " + zone},
                 1,
                 "the cluster does not survive its loss: " + outcome.reason,
                 first_bring_back(facts) + "keep nodes running in three zones, with fewer than half of them in each"});
        } else if (outcome.survives == Survives::unknown) {
            findings.push_back({k_code,
                                Severity::unknown,
                                {"zone " + zone},
                                1,
                                "the cluster may not survive its loss: " + outcome.reason,
                                base::command("rmqha failover can-stop --zone {}", zone)});
        }
    }
    return findings;
}

Findings zone_queues(Facts const& facts)
{
    return zone_queue_findings(facts, {.code = "AUDIT-ZONE-QUEUES", .replicated = true});
}

Findings zone_unreplicated(Facts const& facts)
{
    return zone_queue_findings(facts, {.code = "AUDIT-ZONE-UNREPLICATED", .replicated = false});
}

Findings zone_round_trips(Facts const& facts)
{
    auto const& trips = facts.zones.round_trips;
    if (facts.zones.layout.nodes.empty()) {
        return {};
    }
    if (!trips) {
        return {skipped(k_zone_round_trip, "round trips can only be measured on a node's host",
                        base::command("rmqha monitor audit --runner-kind ssh"))};
    }
    if (!trips->problem.empty()) {
        return {{k_zone_round_trip,
                 Severity::unknown,
                 {"cluster"},
                 1,
                 "round trips not measured: " + trips->problem,
                 "check the way to the hosts: NODE HOSTS in rmqha(1)"}};
    }
    Seen silent;
    Seen slow;
    Seen unusable;
    for (auto const& pair : trips->pairs) {
        if (!pair.median) {
            silent.add(fmt::format("{} to {}", pair.from, pair.to));
        } else if (*pair.median >= k_slow_round_trip) {
            (*pair.median > k_unusable_round_trip ? unusable : slow)
                .add(fmt::format("{} to {} ({})", pair.from, pair.to, base::format_duration(*pair.median)));
        }
    }
    Findings findings{
        unusable.finding(k_zone_round_trip, Severity::critical,
                         "a round trip takes more than 100 ms, too long for one cluster",
                         "run a cluster at each site, and make one the standby: " + base::command("rmqha site --help")),
        slow.finding(k_zone_round_trip, Severity::warning,
                     "a round trip takes 10 ms or more, and confirms may wait for one",
                     "test with your load over several days, and do not lower net_ticktime"),
        silent.finding(k_zone_round_trip, Severity::unknown, "round trip not measured: a node did not answer",
                       base::command("rmqha failover detect"))};
    std::erase_if(findings, [](Finding const& finding) { return finding.count == 0; });
    return findings;
}

} // namespace rmqha::audit
