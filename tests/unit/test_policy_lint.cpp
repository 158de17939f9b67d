#include "policy/lint.hpp"
#include "support/catch.hpp"

#include <algorithm>

using namespace rmqha;
using policy::Policy;
using policy::PolicyQueue;

namespace {

Policy linted_policy(std::string const& name, std::string const& pattern, double priority,
                     policy::PolicyDefinition definition)
{
    Policy made{.vhost = "/", .name = name};
    made.pattern = pattern;
    made.apply_to = "queues";
    made.priority = priority;
    made.definition = std::move(definition);
    return made;
}

/// "CODE policy" of each finding, at a classic queue "c" and a quorum queue "q".
std::vector<std::string> codes(std::vector<Policy> policies)
{
    policy::Evaluator const evaluator(std::move(policies), policy::rules_of("3.10.8"));
    std::vector<PolicyQueue> const queues{{.vhost = "/", .name = "c", .type = "classic"},
                                          {.vhost = "/", .name = "q", .type = "quorum"}};
    std::vector<std::string> found;
    for (auto const& finding : policy::lint(evaluator, queues)) {
        found.push_back(finding.code + " " + finding.policy);
    }
    return found;
}

using Codes = std::vector<std::string>;

} // namespace

TEST_CASE("policies that do what they say have no findings")
{
    CHECK(codes({linted_policy("a", "^c", 2, {{"expires", "1"}}), linted_policy("b", "", 1, {{"expires", "2"}})})
              .empty());
}

TEST_CASE("each way to miss has its code")
{
    CHECK(codes({linted_policy("a", "c", 1, {{"expires", "1"}}), linted_policy("b", "^c", 1, {{"expires", "2"}})}) ==
          Codes{"POLICY-TIE a"});
    CHECK(codes({linted_policy("a", "", 2, {{"expires", "1"}}), linted_policy("b", "^c", 1, {{"expires", "2"}})}) ==
          Codes{"POLICY-SHADOWED b"});
    CHECK(codes({linted_policy("a", "^nothing", 2, {{"expires", "1"}})}) == Codes{"POLICY-NO-QUEUE a"});
    CHECK(codes({linted_policy("ha", "", 2, {{"ha-mode", "\"all\""}})}) == Codes{"POLICY-NOT-APPLIED ha"});
    CHECK(codes({linted_policy("a", "q", 2, {{"queue-version", "2"}})}) == Codes{"POLICY-KEY-UNUSED a"});
    CHECK(codes({linted_policy("a", "", 2, {{"overflow", "\"drop\""}})}) == Codes{"POLICY-INVALID a"});
    CHECK(codes({linted_policy("a", "(", 2, {{"expires", "1"}})}) == Codes{"POLICY-PATTERN a"});
}

TEST_CASE("a policy that outranks the mirroring one must mirror too")
{
    auto const found = [](policy::PolicyDefinition definition, char const* version) {
        policy::Evaluator const evaluator({linted_policy("ha", "", 0, {{"ha-mode", R"("all")"}}),
                                           linted_policy("own", "^pay", 5, std::move(definition))},
                                          policy::rules_of(version));
        auto const findings = policy::lint(evaluator, {{.vhost = "/", .name = "orders", .type = "classic"},
                                                       {.vhost = "/", .name = "payments", .type = "classic"}});
        auto const lost = std::ranges::find(findings, "POLICY-NO-MIRRORS", &policy::LintFinding::code);
        return lost == findings.end() ? "" : lost->policy + " " + lost->queue;
    };
    CHECK(found({{"max-length", "9"}}, "3.13.7") == "own payments");
    CHECK(found({{"max-length", "9"}, {"ha-mode", R"("all")"}}, "3.13.7").empty());
    CHECK(found({{"expires", "9000"}}, "3.13.7").empty());
    CHECK(found({{"max-length", "9"}}, "4.2.5").empty());
}

TEST_CASE("a policy for one type of queues is told that none of that type matches")
{
    auto logs = linted_policy("logs", ".*", 1, {{"max-age", "\"7D\""}});
    auto const text = [&](char const* apply_to) {
        logs.apply_to = apply_to;
        policy::Evaluator const evaluator({logs}, policy::rules_of("4.0.5"));
        auto const findings = policy::lint(evaluator, {});
        return findings.size() == 1 ? findings.front().text : "";
    };
    CHECK(text("streams") == "no stream in the vhost matches \".*\"");
    CHECK(text("quorum_queues") == "no quorum queue in the vhost matches \".*\"");
    CHECK(text("queues") == "no queue in the vhost matches \".*\"");
}

TEST_CASE("a policy for all that exchanges have no use for is told that no queue matches")
{
    auto limit = linted_policy("limit", "^thrre", 1, {{"max-length", "1"}});
    limit.apply_to = "all";
    CHECK(codes({limit}) == Codes{"POLICY-NO-QUEUE limit"});
    limit.apply_to = "exchanges";
    CHECK(codes({limit}).empty());
}

TEST_CASE("a policy that may be meant for exchanges is not told to match nothing")
{
    auto exchanges = linted_policy("ae", "^topic", 1, {{"alternate-exchange", "\"x\""}});
    exchanges.apply_to = "all";
    CHECK(codes({exchanges}).empty());
    exchanges.pattern = "";
    CHECK(codes({exchanges}).empty()); // in force at queues too, which is how "all" works
    CHECK(codes({exchanges, linted_policy("limit", "", 2, {{"max-length", "1"}})}).empty()); // outranked at queues only
}

TEST_CASE("what loses messages is found, and whose value it is")
{
    PolicyQueue const queue{.vhost = "/",
                            .name = "orders",
                            .type = "quorum",
                            .arguments = {{"x-dead-letter-exchange", "\"dlx\""}, {"x-delivery-limit", "-1"}}};
    auto bills = queue;
    bills.name = "bills";
    policy::Evaluator const evaluator({linted_policy("p", "", 1, {{"overflow", "\"reject-publish-dlx\""}})},
                                      policy::rules_of("3.10.8"));
    policy::DeadEnd const end{"dead-letter-exchange", "exchange \"dlx\", which does not exist"};
    policy::Targets const targets{.dead_ends = {{{queue.vhost, "orders"}, end}, {{queue.vhost, "bills"}, end}}};
    auto const findings = policy::lint(evaluator, {queue, bills}, &targets);
    REQUIRE(findings.size() == 3);
    CHECK(findings[0].code == "POLICY-DEAD-LETTERS");
    CHECK(findings[0].policy.empty());
    CHECK(findings[0].queue == "orders");
    CHECK(findings[0].queues == 2);
    CHECK(findings[0].text == "on 2 queues: dead letters go to exchange \"dlx\", which does not exist: they are lost");
    CHECK(findings[1].code == "POLICY-DELIVERY-LIMIT");
    CHECK(findings[2].code == "POLICY-OVERFLOW");
    CHECK(findings[2].policy == "p");
    CHECK(policy::lint(evaluator, {queue, bills}).size() == 2); // targets not known
}

TEST_CASE("at-least-once dead-lettering needs reject-publish and an exchange")
{
    policy::PolicyDefinition definition{{"dead-letter-strategy", R"("at-least-once")"}, {"dead-letter-exchange", R"("x")"}};
    CHECK(codes({linted_policy("a", "q", 0, definition)}) == Codes{"POLICY-AT-LEAST-ONCE a"});
    definition["overflow"] = R"("reject-publish")";
    CHECK(codes({linted_policy("a", "q", 0, definition)}).empty());
}
