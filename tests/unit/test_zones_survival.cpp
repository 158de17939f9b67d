#include "cmd/page/zones.hpp"

#include "base/stop.hpp"
#include "safety/zone_loss.hpp"
#include "support/audit_samples.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/zone_samples.hpp"
#include "zones/round_trips.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

/// "yes yes yes / no yes yes": the cluster and the queue, without each zone.
std::string verdicts(safety::StopFacts facts, health::Queue const& queue)
{
    facts.snapshot.queues = std::vector{queue};
    auto const survival = safety::zone_survival_of(facts, zones::layout_of(facts.snapshot));
    std::string cluster;
    std::string own;
    for (auto const& [zone, outcome] : survival.cluster) {
        cluster += fmt::format("{} ", to_string(outcome.survives));
        own += fmt::format(" {}", to_string(survival.queues.at(0).without.at(zone).survives));
    }
    return cluster + "/" + own;
}

audit::Facts audited(safety::StopFacts const& facts)
{
    auto all = test::clean_facts();
    all.zones.layout = zones::layout_of(facts.snapshot);
    all.zones.survival = safety::zone_survival_of(facts, all.zones.layout);
    return all;
}

} // namespace

TEST_CASE("a queue survives a zone if a majority of its members is online elsewhere", "[zones]")
{
    auto facts = test::zone_facts();
    auto queue = test::queue_on({"a1", "b1", "c1"});
    CHECK(verdicts(facts, queue) == "yes yes yes / yes yes yes");
    CHECK(verdicts(facts, test::queue_on({"a1", "a2", "b1"})) == "yes yes yes / no yes yes");
    queue.online->pop_back();
    CHECK(verdicts(facts, queue) == "yes yes yes / no no yes");
    test::take_down(facts.snapshot, 5);
    CHECK(verdicts(facts, test::queue_on({"c1"})) == "no no yes / no no no");
}

TEST_CASE("without a majority of nodes, the metadata store and the stream coordinator decide", "[zones]")
{
    auto facts = test::zone_facts({"a1", "a2", "a3", "b1", "c1"});
    auto queue = test::queue_on({"a1", "b1", "c1"});
    CHECK(verdicts(facts, queue) == "no yes yes / unknown yes yes");
    facts.snapshot.khepri = false;
    facts.partition_handling = "pause_minority";
    CHECK(verdicts(facts, queue) == "no yes yes / no yes yes");
    facts.partition_handling = "autoheal";
    CHECK(verdicts(facts, queue) == "yes yes yes / yes yes yes");
    queue.type = "stream";
    CHECK(verdicts(facts, queue) == "yes yes yes / no yes yes");
}

TEST_CASE("nothing survives for certain while a node has no zone", "[zones]")
{
    auto facts = test::zone_facts();
    facts.snapshot.nodes[3].configured_zone.clear();
    CHECK(verdicts(facts, test::queue_on({"a1", "a2", "b1"})) == "unknown unknown unknown / no unknown unknown");
    CHECK(safety::zone_answer_of(facts, {.nodes = {"c1"}}, zones::layout_of(facts.snapshot)).verdict ==
          safety::Verdict::unknown);
    CHECK(test::verdict(audited(facts), "AUDIT-ZONE-UNKNOWN") == health::Severity::unknown);
}

TEST_CASE("the audit names the queues that depend on a zone, and has no zone rules without zones", "[zones]")
{
    auto facts = test::zone_facts();
    facts.snapshot.queues->push_back(test::queue_on({"a1", "a2", "b1"}));
    CHECK(test::judged(audited(facts), "AUDIT-ZONE-QUEUES").at(0).evidence == "unavailable without zone a");
    CHECK(test::verdict(audited(facts), "AUDIT-ZONE-UNREPLICATED") == health::Severity::ok);
    CHECK_THAT(cmd::zones_page(audited(facts).zones, {}), Catch::Contains("0 of 1") && Catch::Contains("b, c"));
    facts.hidden_vhosts = std::set<std::string>{"shop"};
    CHECK(test::verdict(audited(facts), "AUDIT-ZONE-UNREPLICATED") == health::Severity::unknown);
    CHECK(test::judged(audited(test::zone_facts({"a1", "a2", "b1"})), "AUDIT-ZONE-CLUSTER").size() == 1);
    CHECK(audit::applicable_rules(audit::rules(), zones::Layout{}).size() == audit::rules().size() - 5);
}

TEST_CASE("round trips are measured on a host that can be reached, and judged by the slowest", "[zones]")
{
    using health::Severity;
    auto const facts = test::zone_facts({"a1", "b1", "c1"});
    auto all = audited(facts);
    CHECK(test::verdict(all, audit::k_zone_round_trip) == Severity::skipped);
    auto const severity = [&](std::string const& output) {
        test::FakeRunner hosts;
        hosts.unreachable("a1");
        hosts.answer("b1", fmt::format("{}", fmt::join(zones::round_trip_command(facts.snapshot.running), " ")),
                     base::Finished{0, output, ""});
        all.zones.round_trips = zones::measure_round_trips(facts.snapshot, hosts, base::k_never, base::Stop());
        return test::verdict(all, audit::k_zone_round_trip);
    };
    CHECK(severity("[-1,80,\n 9999,70]\n") == Severity::ok);
    CHECK(severity("[-1,80,10000,70]") == Severity::warning);
    CHECK(severity("[-1,80,90,100001]") == Severity::critical);
    CHECK(severity("[-1,80,-1,70]") == Severity::unknown);
    CHECK(severity("[-1,80]") == Severity::unknown);
}
