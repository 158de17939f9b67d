#include "cmd/page/policy.hpp"

#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using policy::Policy;
using policy::PolicyQueue;

namespace {

Policy policy_named(std::string const& name, double priority, policy::PolicyDefinition definition)
{
    Policy made{.vhost = "/", .name = name};
    made.pattern = "^q";
    made.priority = priority;
    made.definition = std::move(definition);
    return made;
}

policy::Plan sample()
{
    auto const before = policy_named("limit", 1, {{"max-length", "10"}, {"overflow", "\"drop-head\""}});
    auto const after = policy_named("limit", 2.5, {{"max-length", "20"}, {"delivery-limit", "3"}});
    std::vector<PolicyQueue> const queues{{.vhost = "/", .name = "q\x1b[31m", .type = "quorum"},
                                          {.vhost = "/", .name = "q2", .type = "classic"}};
    return policy::plan_of({before}, policy::changes_between({before}, {after}), queues, policy::rules_of("3.10.8"));
}

} // namespace

TEST_CASE("a plan says what changes in a policy, which queues that touches, and what does nothing")
{
    CHECK(
        cmd::plan_page(sample(), {}) ==
        R"(change policy "limit" in vhost "/": +delivery-limit 3, max-length 10 -> 20, -overflow drop-head, priority 1 -> 2.5
note: policy "limit" has no effect on classic queue "q2", which does not support delivery-limit
2 queues change:

VHOST  QUEUE      TYPE     POLICY         CHANGES
/      q\x1b[31m  quorum   limit          +delivery-limit 3, max-length 10 ->
                                          20, -overflow drop-head
/      q2         classic  limit -> none  -max-length 10, -overflow drop-head
)");
    CHECK(cmd::plan_page({}, {}) == "nothing to change\n");
}

TEST_CASE("what a policy replaces is told key by key")
{
    auto before = policy_named("limit", 5, {{"ha-mode", "\"all\""}, {"max-length", "10"}});
    before.apply_to = "queues";
    auto after = policy_named("limit", 0, {{"max-length", "20"}});
    after.apply_to = "all";
    CHECK(cmd::differences_text(before, after) ==
          "-ha-mode all, max-length 10 -> 20, apply to queues -> all, priority 5 -> 0");
}

TEST_CASE("the plan in JSON has the same facts")
{
    auto const json = cmd::plan_json(sample());
    CHECK(json["changes"][0]["action"] == "change");
    CHECK(json["changes"][0]["before"]["priority"] == 1);
    CHECK(json["changes"][0]["after"]["priority"] == 2.5);
    CHECK(json["queues"][1]["after"]["policy"].is_null());
    CHECK(json["queues"][0]["after"]["definition"]["max-length"] == 20);
    CHECK(json["without_effect"][0]["whole_policy"] == true);
}

TEST_CASE("a plan that ends in a tie says what each policy of it would change")
{
    auto const limit = policy_named("bbb", 0, {{"max-length", "100"}});
    auto const expiry = policy_named("zzz", 0, {{"message-ttl", "5000"}});
    std::vector<PolicyQueue> const queues{{.vhost = "/", .name = "q", .type = "classic"}};
    auto const plan = [&](policy::Policy const& added) {
        return policy::plan_of({limit}, policy::changes_between({limit}, {limit, added}), queues,
                               policy::rules_of("4.0.5"));
    };
    CHECK_THAT(cmd::plan_page(plan(expiry), {.width = 200}),
               Catch::Contains("1 queue changes:") && Catch::Contains("bbb -> one of bbb, zzz") &&
                   Catch::Contains("if zzz: -max-length 100, +message-ttl 5000; if bbb: nothing\n"));
    CHECK_THAT(cmd::plan_page(plan(policy_named("same", 0, limit.definition)), {.width = 200}),
               Catch::Contains("only the policy name"));
    auto const possible = cmd::plan_json(plan(expiry))["queues"][0]["after"]["possible"];
    REQUIRE(possible.size() == 2);
    CHECK(possible[1]["policy"] == "zzz");
    CHECK(possible[1]["definition"] == nlohmann::json{{"message-ttl", 5000}});
}

TEST_CASE("a plan that starts in a tie says what each policy of it would lose")
{
    auto const limit = policy_named("a", 0, {{"max-length", "100"}});
    auto const expiry = policy_named("b", 0, {{"message-ttl", "5000"}});
    auto const plan = policy::plan_of({limit, expiry}, policy::changes_between({limit, expiry}, {limit}),
                                      {{.vhost = "/", .name = "q", .type = "classic"}}, policy::rules_of("4.0.5"));
    CHECK_THAT(cmd::plan_page(plan, {.width = 200}),
               Catch::Contains("one of a, b -> a") &&
                   Catch::Contains("if b -> a: +max-length 100, -message-ttl 5000; if a -> a: nothing\n"));
}

TEST_CASE("the definitions in a list are whole on a narrow terminal too")
{
    auto const policy = policy_named("limit", 1, {{"max-length", "100000"}, {"overflow", "\"reject-publish\""}});
    CHECK(cmd::policy_list({policy}).table({.width = 60}) == R"(NAME   PRIORITY  APPLY TO  PATTERN  DEFINITION
limit         1  all       ^q       max-length 100000,
                                    overflow reject-publish
in every row: vhost /, kind policy
)");
}

TEST_CASE("a policy is shown with control characters escaped")
{
    CHECK(cmd::policy_page(policy_named("a\nb", -1, {{"overflow", "\"drop-head\""}})) ==
          R"(policy "a\nb"
  vhost     /
  pattern   ^q
  apply to  all
  priority  -1
    overflow = drop-head
)");
}

TEST_CASE("lint says when it has checked only one vhost")
{
    CHECK(cmd::lint_page({}, "shop") == "no findings in vhost \"shop\"; --all-vhosts checks all\n");
    CHECK(cmd::lint_page({}, std::nullopt) == "no findings\n");
}
