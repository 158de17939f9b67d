#include "audit/baseline.hpp"
#include "support/audit_samples.hpp"
#include "support/catch.hpp"

using namespace rmqha;

TEST_CASE("a baseline accepts the audit's warnings object by object, and nothing critical")
{
    auto facts = test::clean_facts();
    auto const add_unlimited = [&](std::string const& name) {
        auto& queues = std::get<std::vector<management::PolicyQueue>>(facts.queues);
        queues.push_back(test::audited_queue(name, "classic"));
        queues.back().arguments.clear();
    };
    for (auto const* const name : {"a", "b", "c", "d", "e", "f", "g"}) { // more than a finding names
        add_unlimited(name);
    }
    facts.environments.at(0).partition_handling = "ignore";
    auto baseline = audit::updated_baseline({}, facts, audit::rules()).baseline;
    CHECK_FALSE(baseline.audit.contains("AUDIT-PARTITION-IGNORE"));
    baseline.audit["AUDIT-PARTITION-IGNORE"] = {};
    add_unlimited("new");
    std::size_t known = 0;
    auto const findings =
        audit::findings_of(facts, audit::rules(), [&](auto& found) { known += audit::remove_known(found, baseline); });
    CHECK(known == 7);
    REQUIRE(findings.size() == 2);
    CHECK(findings[0].code == "AUDIT-PARTITION-IGNORE");
    CHECK(findings[1].objects == std::vector<std::string>{R"(queue "new" in vhost "/")"});
}
