#include "support/audit_samples.hpp"
#include "support/catch.hpp"

using namespace rmqha;
using audit::Severity;
using test::audited_policy;
using test::clean_facts;
using test::judged;
using test::verdict;

namespace {

audit::Facts mirroring_facts()
{
    auto facts = clean_facts();
    facts.version = "3.10.8";
    facts.mirroring = true;
    facts.queues = std::vector{test::audited_queue("orders", "classic")};
    std::get<0>(facts.queues).front().arguments = {{"x-max-length", "10"}};
    facts.policies = std::vector{audited_policy("ha", {{"ha-mode", "\"all\""}})};
    return facts;
}

} // namespace

TEST_CASE("ha-mode all is found where two copies would do: on three nodes and more")
{
    auto facts = mirroring_facts();
    CHECK(verdict(facts, "AUDIT-HA-ALL") == Severity::warning);
    facts.members = std::size_t{2};
    CHECK(verdict(facts, "AUDIT-HA-ALL") == Severity::ok);
    facts.members = std::size_t{5};
    auto const findings = judged(facts, "AUDIT-HA-ALL");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().objects == std::vector<std::string>{R"(policy "ha" in vhost "/")"});
    CHECK_THAT(findings.front().evidence, Catch::Contains("on 5 nodes") && Catch::Contains("4 mirrors"));
    CHECK(findings.front().remedy == "rmqha policy set ha '.*' --priority 0 --apply-to queues --definition "
                                     R"('{"ha-mode":"exactly","ha-params":2}')");
    facts.policies = std::vector{audited_policy("ha", {{"ha-mode", "\"exactly\""}, {"ha-params", "2"}})};
    CHECK(verdict(facts, "AUDIT-HA-ALL") == Severity::ok);
}

TEST_CASE("what is to be done about mirrors leaves all else of a policy as it is")
{
    auto facts = mirroring_facts();
    auto policy = audited_policy("ha", {{"ha-mode", "\"all\""}, {"max-length", "10"}});
    policy.vhost = "shop";
    policy.kind = management::PolicyKind::operator_policy;
    policy.priority = 7;
    facts.policies = std::vector{policy};
    facts.members = std::size_t{5};
    CHECK(judged(facts, "AUDIT-HA-ALL").front().remedy ==
          "rmqha policy set --operator --vhost shop ha '.*' --priority 7 --apply-to queues --definition "
          R"('{"ha-mode":"exactly","ha-params":2,"max-length":10}')");
    facts.mirroring = false;
    CHECK_THAT(judged(facts, "AUDIT-MIRRORING-REMOVED").front().remedy.text(),
               Catch::EndsWith("then: rmqha policy set --operator --vhost shop ha '.*' --priority 7 --apply-to queues "
                               R"(--definition '{"max-length":10}')"));
    std::get<0>(facts.policies).front().definition.erase("max-length");
    CHECK_THAT(judged(facts, "AUDIT-MIRRORING-REMOVED").front().remedy.text(),
               Catch::EndsWith("then: rmqha policy delete --operator --vhost shop ha"));
}

TEST_CASE("mirroring policies are critical where nothing is mirrored, and only there")
{
    auto facts = mirroring_facts();
    CHECK(verdict(facts, "AUDIT-MIRRORING-REMOVED") == Severity::ok);
    facts.mirroring = false;
    auto const findings = judged(facts, "AUDIT-MIRRORING-REMOVED");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().severity == Severity::critical);
    CHECK_THAT(findings.front().remedy.text(), Catch::EndsWith("rmqha policy delete ha"));
    facts.members = std::size_t{5};
    CHECK(verdict(facts, "AUDIT-HA-ALL") == Severity::ok);
    facts.policies = std::vector{audited_policy("limits", {{"max-length", "10"}})};
    CHECK(verdict(facts, "AUDIT-MIRRORING-REMOVED") == Severity::ok);
    facts.policies = std::vector{audited_policy("left over", {{"ha-sync-mode", "\"manual\""}, {"max-length", "1"}})};
    CHECK(verdict(facts, "AUDIT-MIRRORING-REMOVED") == Severity::critical);
    facts.policies = test::not_permitted();
    CHECK(verdict(facts, "AUDIT-MIRRORING-REMOVED") == Severity::unknown);
}

TEST_CASE("keys that the matched queues do not take keep a policy from applying at all")
{
    auto facts = mirroring_facts();
    CHECK(verdict(facts, "AUDIT-POLICY-KEYS") == Severity::ok);
    facts.queues = std::vector{test::audited_queue("orders", "quorum"), test::audited_queue("bills", "quorum")};
    auto const findings = judged(facts, "AUDIT-POLICY-KEYS");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().evidence == "has no effect on 2 queues of type quorum: they do not support ha-mode");
    CHECK_THAT(findings.front().remedy.text(),
               Catch::EndsWith("rmqha policy explain bills") || Catch::EndsWith("rmqha policy explain orders"));
}

TEST_CASE("keys without use at a queue that takes them are found too, but for what is meant for exchanges")
{
    auto facts = clean_facts();
    facts.queues = std::vector{test::audited_queue("orders", "classic")};
    facts.policies = std::vector{audited_policy("p", {{"max-length", "10"}, {"consumer-timeout", "1000"}})};
    std::get<0>(facts.policies).front().definition["initial-cluster-size"] = "3";
    facts.version = "3.8.9"; // where classic queues take everything
    CHECK_THAT(judged(facts, "AUDIT-POLICY-KEYS").front().evidence,
               Catch::Contains("1 queue of type classic ignore") && Catch::Contains("initial-cluster-size"));
    auto exchanges = audited_policy("ae", {{"alternate-exchange", "\"x\""}});
    exchanges.apply_to = "all";
    facts.policies = std::vector{exchanges};
    CHECK(verdict(facts, "AUDIT-POLICY-KEYS") == Severity::ok);
    std::get<0>(facts.policies).front().apply_to = "queues";
    CHECK(verdict(facts, "AUDIT-POLICY-KEYS") == Severity::warning);
    facts.queues = test::not_permitted();
    CHECK(verdict(facts, "AUDIT-POLICY-KEYS") == Severity::unknown);
}

TEST_CASE("mirrors must be synchronised without being asked")
{
    auto facts = mirroring_facts();
    auto findings = judged(facts, "AUDIT-HA-SYNC");
    REQUIRE(findings.size() == 1);
    CHECK_THAT(findings.front().evidence, Catch::Contains("which are lost if it becomes the leader"));
    CHECK(findings.front().remedy == "rmqha policy set ha '.*' --priority 0 --apply-to queues --definition "
                                     R"('{"ha-mode":"all","ha-sync-mode":"automatic"}')");
    auto& definition = std::get<0>(facts.policies).front().definition;
    definition["ha-promote-on-failure"] = "\"when-synced\"";
    CHECK_THAT(judged(facts, "AUDIT-HA-SYNC").front().evidence, Catch::Contains("stops until its node is back"));
    definition["ha-sync-mode"] = "\"automatic\"";
    CHECK(verdict(facts, "AUDIT-HA-SYNC") == Severity::ok);
}

TEST_CASE("what lint finds in policies is found here too, once")
{
    auto facts = clean_facts();
    facts.policies =
        std::vector{audited_policy("a", {{"max-length", "10"}}), audited_policy("b", {{"max-length", "5"}})};
    auto const findings = judged(facts, "AUDIT-POLICY-LINT");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().objects == std::vector<std::string>{R"(policy "a" in vhost "/")"});
    CHECK_THAT(findings.front().evidence, Catch::StartsWith("POLICY-TIE: a, b have the same priority"));
    // That is for AUDIT-POLICY-KEYS.
    facts.policies = std::vector{audited_policy("a", {{"queue-version", "2"}})};
    CHECK(verdict(facts, "AUDIT-POLICY-LINT") == Severity::ok);
    CHECK(verdict(facts, "AUDIT-POLICY-KEYS") == Severity::warning);
}
