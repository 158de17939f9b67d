#include "release/support_ends.hpp"

#include "support/audit_samples.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using audit::Severity;
using test::clean_facts;
using test::judged;
using test::verdict;

TEST_CASE("single node is found, and an even number of nodes")
{
    auto facts = clean_facts();
    auto const [members, single, even] =
        GENERATE(table<std::size_t, Severity, Severity>({{1, Severity::warning, Severity::ok},
                                                         {2, Severity::ok, Severity::warning},
                                                         {3, Severity::ok, Severity::ok},
                                                         {4, Severity::ok, Severity::warning},
                                                         {5, Severity::ok, Severity::ok}}));
    facts.members = members;
    CHECK(verdict(facts, "AUDIT-SINGLE-NODE") == single);
    CHECK(verdict(facts, "AUDIT-NODES-EVEN") == even);
}

TEST_CASE("how many of an even number may fail")
{
    auto facts = clean_facts();
    facts.members = std::size_t{2};
    CHECK_THAT(judged(facts, "AUDIT-NODES-EVEN").front().evidence,
               Catch::StartsWith("2 nodes survive no failure, the same as 1"));
    facts.members = std::size_t{6};
    CHECK_THAT(judged(facts, "AUDIT-NODES-EVEN").front().evidence,
               Catch::StartsWith("6 nodes survive 2 failures, the same as 5"));
}

TEST_CASE("partition handling: ignore is critical, what is not told is SKIPPED, and Khepri needs none")
{
    auto facts = clean_facts();
    facts.environments.push_back({.origin = "r2.json", .partition_handling = "ignore"});
    auto const findings = judged(facts, "AUDIT-PARTITION-IGNORE");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().severity == Severity::critical);
    CHECK(findings.front().objects == std::vector<std::string>{"r2.json"});
    CHECK_THAT(findings.front().remedy.text(), Catch::StartsWith("set cluster_partition_handling = pause_minority"));
    facts.members = std::size_t{2}; // with pause_minority the loss of one would pause the other
    CHECK_THAT(judged(facts, "AUDIT-PARTITION-IGNORE").front().remedy.text(),
               Catch::StartsWith("add a third node first"));
    facts.environments.back().partition_handling = "autoheal";
    CHECK(verdict(facts, "AUDIT-PARTITION-IGNORE") == Severity::ok);

    facts.environments.clear();
    CHECK(verdict(facts, "AUDIT-PARTITION-IGNORE") == Severity::skipped);
    facts.environments.push_back({.origin = "r1.json"});
    CHECK(verdict(facts, "AUDIT-PARTITION-IGNORE") == Severity::skipped);
    facts.snapshot.khepri = true;
    CHECK(verdict(facts, "AUDIT-PARTITION-IGNORE") == Severity::ok);
    facts.snapshot.khepri = test::not_permitted();
    CHECK(verdict(facts, "AUDIT-PARTITION-IGNORE") == Severity::skipped);
    facts.members = std::size_t{1};
    CHECK(verdict(facts, "AUDIT-PARTITION-IGNORE") == Severity::ok);
}

TEST_CASE("a memory limit near all of the machine's memory is none")
{
    auto facts = clean_facts();
    auto const [watermark, severity] = GENERATE(table<double, Severity>(
        {{0.4, Severity::ok}, {0.7, Severity::ok}, {0.71, Severity::warning}, {1, Severity::warning}}));
    facts.environments.front().memory_watermark = watermark;
    CHECK(verdict(facts, "AUDIT-MEMORY-LIMIT") == severity);
    for (auto const& finding : judged(facts, "AUDIT-MEMORY-LIMIT")) { // else it would block publishers
        CHECK_THAT(finding.remedy.text(), Catch::Contains("if the node uses less than that: rabbitmqctl"));
    }
    facts.environments.front().memory_watermark.reset(); // absolute
    CHECK(verdict(facts, "AUDIT-MEMORY-LIMIT") == Severity::ok);
    facts.environments.clear();
    CHECK(verdict(facts, "AUDIT-MEMORY-LIMIT") == Severity::skipped);
}

TEST_CASE("a disk limit no higher than the default is none, and one not told is UNKNOWN")
{
    auto facts = clean_facts();
    facts.snapshot.nodes[1].disk_limit = 50'000'000;
    auto const findings = judged(facts, "AUDIT-DISK-LIMIT");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().objects == std::vector<std::string>{"r2@h2"});
    CHECK_THAT(findings.front().evidence, Catch::StartsWith("disk_free_limit is 47.7 MiB"));
    CHECK_THAT(findings.front().remedy.text(), Catch::StartsWith("if free disk space exceeds the machine's memory, "));
    facts.snapshot.nodes[1].disk_limit = 50'000'001;
    CHECK(verdict(facts, "AUDIT-DISK-LIMIT") == Severity::ok);
    facts.snapshot.nodes[1].disk_limit.reset();
    CHECK(verdict(facts, "AUDIT-DISK-LIMIT") == Severity::unknown);
}

TEST_CASE("a version whose support has ended is found from the day after on")
{
    using namespace std::chrono;
    auto facts = clean_facts();
    for (auto& node : facts.snapshot.nodes) {
        node.version = "3.10.8";
    }
    facts.now = sys_days(2023y / July / 31) + 23h;
    CHECK(verdict(facts, "AUDIT-VERSION-EOL") == Severity::ok);
    facts.now = sys_days(2023y / August / 1);
    auto const findings = judged(facts, "AUDIT-VERSION-EOL");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().count == 3);
    CHECK(findings.front().evidence == "RabbitMQ 3.10.8: community support for 3.10 ended on 2023-07-31");
    facts.snapshot.nodes[0].version = "4.99.0";
    CHECK(judged(facts, "AUDIT-VERSION-EOL").size() == 2);
    facts.snapshot.nodes[1].version = "4.99.0";
    facts.snapshot.nodes[2].version = "4.99.0";
    CHECK_THAT(judged(facts, "AUDIT-VERSION-EOL").front().evidence,
               Catch::StartsWith("RabbitMQ 4.99.0: end of support not known"));
    CHECK(verdict(facts, "AUDIT-VERSION-EOL") == Severity::unknown);
    facts.snapshot.nodes[2].version.clear();
    CHECK(verdict(facts, "AUDIT-VERSION-EOL") == Severity::unknown);
}

TEST_CASE("the support of series is known by their two numbers")
{
    using namespace std::chrono;
    CHECK(release::support_of("3.8.35").ends == sys_days(2022y / July / 31));
    CHECK(release::support_of("3.7.28").ends == sys_days(2022y / July / 31));
    CHECK(release::support_of("2.8.7").ends == sys_days(2022y / July / 31));
    CHECK(release::support_of("3.13.0-rc.1").ends == sys_days(2024y / September / 17));
    CHECK(release::support_of("4.1.8").ends == sys_days(2026y / January / 31));
    CHECK(release::support_of("4.2.0").ends == sys_days(2026y / July / 31));
    CHECK(release::support_of("4.3.6").ends == sys_days(2027y / January / 31));
    CHECK(release::support_of("3.10.8").series == "3.10");
    CHECK(release::support_of("4.10.1").series == "4.10");
    CHECK_FALSE(release::support_of("4.10.1").ends);
    for (auto const* const odd : {"", "4", "x.y", "v4.0", "4.", ".3"}) {
        CHECK_FALSE(release::support_of(odd).ends);
    }
}

TEST_CASE("node with a single CPU core is found, and one whose cores nobody told is UNKNOWN")
{
    auto facts = clean_facts();
    std::get<0>(facts.machines)[1].cores = 1;
    auto const findings = judged(facts, "AUDIT-NODE-CORES");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().objects == std::vector<std::string>{"r2@h2"});
    std::get<0>(facts.machines)[1].cores.reset();
    CHECK(verdict(facts, "AUDIT-NODE-CORES") == Severity::unknown);
}
