#include "support/audit_samples.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using audit::Severity;
using test::clean_facts;
using test::judged;
using test::verdict;

TEST_CASE("pods in order are a risk only with a probe that waits for the other nodes")
{
    auto const is_ordered = GENERATE(false, true);
    auto const needs_peers = GENERATE(false, true);
    auto facts = clean_facts();
    facts.orchestrator.set = {.name = "mq", .is_ordered = is_ordered, .readiness_needs_peers = needs_peers};
    facts.orchestrator.members = {{"rabbit@mq-0", {.pod = "mq-0"}}};
    CHECK(verdict(facts, "AUDIT-CONTAINER-ORDER") == Severity::ok);
    facts.orchestrator.members["rabbit@mq-1"] = {.pod = "mq-1"};
    CHECK(verdict(facts, "AUDIT-CONTAINER-ORDER") == (is_ordered && needs_peers ? Severity::warning : Severity::ok));
}

TEST_CASE("a container without a host name is told to keep the one that its data has")
{
    auto facts = clean_facts();
    auto& container = facts.orchestrator.containers["rabbit@0123456789ab"];
    CHECK(verdict(facts, "AUDIT-CONTAINER-HOST-NAME") == Severity::ok);
    container.random_host_name = "0123456789ab";
    CHECK(verdict(facts, "AUDIT-CONTAINER-HOST-NAME") == Severity::warning);
    CHECK_THAT(judged(facts, "AUDIT-CONTAINER-HOST-NAME").front().remedy.text(),
               Catch::Contains("hostname: 0123456789ab"));
}

TEST_CASE("a container's data must survive it")
{
    auto facts = clean_facts();
    auto& container = facts.orchestrator.containers["rabbit@a"];
    CHECK(verdict(facts, "AUDIT-CONTAINER-VOLUME") == Severity::ok);
    container.lost_on_stop = "its data is on a temporary volume";
    CHECK(verdict(facts, "AUDIT-CONTAINER-VOLUME") == Severity::warning);
}

TEST_CASE("the memory watermark must be below the container's limit")
{
    auto facts = clean_facts();
    auto& node = facts.snapshot.nodes.front();
    node.memory_limit = 1000U;
    auto& container = facts.orchestrator.containers[node.name];
    CHECK(verdict(facts, "AUDIT-CONTAINER-MEMORY") == Severity::ok);
    container.memory_limit = 1001;
    CHECK(verdict(facts, "AUDIT-CONTAINER-MEMORY") == Severity::ok);
    container.memory_limit = 1000;
    CHECK(verdict(facts, "AUDIT-CONTAINER-MEMORY") == Severity::warning);
    node.memory_limit = 512U << 20U;
    container.memory_limit = 512U << 20U;
    CHECK_THAT(judged(facts, "AUDIT-CONTAINER-MEMORY").front().remedy.text(), Catch::Contains("= 307MiB"));
    node.memory_limit.reset();
    CHECK(verdict(facts, "AUDIT-CONTAINER-MEMORY") == Severity::unknown);
}

TEST_CASE("the rules on containers do not apply to hosts, and are unknown without the rights")
{
    std::string const code = GENERATE("AUDIT-CONTAINER-ORDER", "AUDIT-CONTAINER-HOST-NAME", "AUDIT-CONTAINER-MEMORY");
    auto facts = clean_facts();
    auto const applies = [&] {
        return std::ranges::count(applicable_rules(audit::rules(), facts), code, &audit::Rule::code) > 0;
    };
    CHECK_FALSE(applies());
    facts.orchestrator.gap = "forbidden";
    CHECK(applies());
    CHECK(verdict(facts, code) == Severity::unknown);
}
