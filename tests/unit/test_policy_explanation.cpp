#include "cmd/page/policy.hpp"

#include "output/text.hpp"
#include "policy/explanation.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

#include <sstream>

using namespace rmqha;
using policy::Policy;
using policy::PolicyKind;
using policy::PolicyQueue;

namespace {

Policy explained_policy(std::string const& name, std::string const& pattern, double priority,
                        policy::PolicyDefinition definition)
{
    Policy made{.vhost = "/", .name = name};
    made.pattern = pattern;
    made.priority = priority;
    made.definition = std::move(definition);
    return made;
}

policy::Evaluator sample()
{
    auto cap = explained_policy("cap", "", 0, {{"max-length", "5"}});
    cap.kind = PolicyKind::operator_policy;
    auto streams = explained_policy("streams", "", 1, {{"max-age", "\"7D\""}});
    streams.apply_to = "streams";
    return {{explained_policy("ha", "", 12, {{"ha-mode", "\"all\""}}),
             explained_policy("limit", "^o", 9, {{"max-length", "50"}, {"queue-version", "2"}}),
             explained_policy("rest", "", 0, {{"expires", "1000"}}),
             explained_policy("other", "^x", 3, {{"expires", "1000"}}), streams, cap},
            policy::rules_of("3.10.8")};
}

PolicyQueue orders()
{
    return {.vhost = "/", .name = "orders", .type = "quorum", .arguments = {{"x-max-length", "3"}}};
}

} // namespace

TEST_CASE("an explanation names the origin of every key and the fate of every policy")
{
    auto const evaluator = sample();
    CHECK(cmd::explanation_page(policy::explanation_of(evaluator, orders()), {.width = 200}) ==
          R"(quorum queue "orders" in vhost "/"

KEY            VALUE  FROM          NOTE
max-length     3      argument      50 in the policy, 5 in the operator policy; the queue itself was declared with 3, and the lower value applies
queue-version  2      policy limit  a quorum queue ignores it

POLICY   KIND      PRIORITY  FATE         WHY
limit    policy           9  in force     matches, and has the highest priority
rest     policy           0  outranked    "limit" has priority 9, this one 0
ha       policy          12  not applied  a quorum queue does not support ha-mode, so the whole policy is ignored
streams  policy           1  other type   applies to streams, and this is a quorum queue
other    policy           3  no match     its pattern "^x" does not match
cap      operator         0  in force     matches, and has the highest priority
)");
    auto const json = cmd::explanation_json(policy::explanation_of(evaluator, orders()));
    CHECK(json["keys"][0]["queue_argument"] == 3);
    CHECK(json["policies"][2]["fate"] == "not_applied");
    CHECK(json["broker_agrees"] == true);
}

TEST_CASE("an explanation is whole on a terminal of 80 columns")
{
    auto const evaluator = sample();
    std::istringstream page(cmd::explanation_page(policy::explanation_of(evaluator, orders()), {.width = 80}));
    std::string words;
    for (std::string line; std::getline(page, line);) {
        CHECK(output::display_width(line) <= 80);
        std::istringstream parts(line);
        for (std::string word; parts >> word;) {
            words += word + " ";
        }
    }
    CHECK_THAT(words, Catch::Contains("and the lower value applies") && Catch::Contains("the whole policy is ignored"));
}

TEST_CASE("whether the policy or the queue's own argument counts depends on key, type and version")
{
    using policy::value_at;
    auto const at = [](char const* version, char const* type, char const* key, char const* own, char const* policy) {
        PolicyQueue const queue{.vhost = "/", .name = "q", .type = type, .arguments = {{std::string("x-") + key, own}}};
        return *value_at(queue, {{key, policy}}, key, policy::rules_of(version));
    };
    auto const* const drop = "\"drop-head\"";
    auto const* const reject = "\"reject-publish\"";
    CHECK(at("4.0.5", "quorum", "overflow", drop, reject) == reject);
    CHECK(at("4.0.5", "classic", "overflow", drop, reject) == drop);
    CHECK(at("3.10.8", "quorum", "expires", "1000", "5000") == "5000");
    CHECK(at("4.0.5", "quorum", "expires", "1000", "5000") == "1000");
    CHECK(at("3.10.8", "classic", "expires", "1000", "5000") == "1000");
    CHECK(at("4.3.6", "quorum", "delayed-retry-type", "\"all\"", "\"failed\"") == "\"failed\"");
    CHECK(at("4.3.6", "quorum", "delayed-retry-min", "5", "1") == "1");
    CHECK(at("4.0.5", "quorum", "dead-letter-exchange", "\"a\"", "\"b\"") == "\"a\"");
    CHECK(at("4.0.5", "stream", "max-age", "\"1D\"", "\"7D\"") == "\"7D\"");
    CHECK(at("4.0.5", "quorum", "delivery-limit", "-1", "5") == "5");
    CHECK(at("3.10.8", "quorum", "delivery-limit", "-1", "5") == "-1");

    policy::Evaluator const evaluator({explained_policy("p", "", 1, {{"overflow", reject}})},
                                      policy::rules_of("4.0.5"));
    auto queue = orders();
    queue.arguments = {{"x-overflow", drop}};
    auto const explanation = policy::explanation_of(evaluator, queue);
    CHECK_THAT(cmd::explanation_page(explanation, {.width = 200}),
               Catch::Contains("declared with \"drop-head\", but the policy takes precedence"));
    CHECK(cmd::explanation_json(explanation)["keys"][0]["in_force"] == "reject-publish");
}

TEST_CASE("an explanation warns of what loses messages")
{
    auto queue = orders();
    queue.arguments = {{"x-delivery-limit", "-1"}, {"x-overflow", "\"reject-publish-dlx\""}};
    policy::Evaluator const old({}, policy::rules_of("3.10.8"));
    auto const page = cmd::explanation_page(policy::explanation_of(old, queue), {});
    CHECK_THAT(page, Catch::Contains("warning: quorum queues treat overflow reject-publish-dlx as drop-head") &&
                         Catch::Contains("warning: delivery-limit -1 drops every message that is requeued once"));
    policy::Evaluator const recent({}, policy::rules_of("4.0.5"));
    auto const json = cmd::explanation_json(policy::explanation_of(recent, queue));
    REQUIRE(json["warnings"].size() == 1);
    CHECK(json["warnings"][0]["code"] == "POLICY-OVERFLOW");
}

TEST_CASE("that the broker says otherwise is told; that it says nothing is not")
{
    auto const evaluator = sample();
    auto queue = orders();
    CHECK(policy::explanation_of(evaluator, queue).broker_agrees);
    queue.policy = "rest";
    auto const explanation = policy::explanation_of(evaluator, queue);
    CHECK_FALSE(explanation.broker_agrees);
    CHECK_THAT(cmd::explanation_page(explanation, {}), Catch::Contains("the broker still reports policy \"rest\""));
}

TEST_CASE("of tied policies the one in force now is named")
{
    policy::Evaluator const evaluator(
        {explained_policy("a", "", 1, {{"expires", "1"}}), explained_policy("b", "", 1, {{"expires", "2"}})},
        policy::rules_of("4.0.5"));
    auto queue = orders();
    queue.policy = "b";
    auto const explanation = policy::explanation_of(evaluator, queue);
    CHECK(policy::reason_of(explanation.verdicts[0], explanation) ==
          "shares the highest priority, 1: the broker picks any of them");
    CHECK_THAT(policy::reason_of(explanation.verdicts[1], explanation), Catch::EndsWith(", currently this one"));
}

TEST_CASE("a queue without policies is explained too")
{
    policy::Evaluator const evaluator({}, policy::rules_of("4.0.5"));
    CHECK(cmd::explanation_page(policy::explanation_of(evaluator, orders()), {}) ==
          "quorum queue \"orders\" in vhost \"/\"\nno policy applies\n\n"
          "KEY         VALUE  FROM      NOTE\nmax-length  3      argument\n");
}
