#include "migration/in_place_policies.hpp"
#include "migration/plan.hpp"

#include "support/catch.hpp"

using namespace rmqha;
using migration::Verdict;

namespace {

management::PolicyQueue classic(std::string name, management::PolicyDefinition arguments = {})
{
    management::PolicyQueue queue;
    queue.vhost = "/";
    queue.name = std::move(name);
    queue.type = "classic";
    queue.arguments = std::move(arguments);
    return queue;
}

migration::Facts facts_with(migration::QueueFacts queue, std::string version)
{
    migration::Facts facts{.version = std::move(version), .subscribers = std::vector<migration::Subscriber>{}};
    facts.relaxed = true;
    facts.delivery_limit = migration::k_unlimited;
    facts.queues.push_back(std::move(queue));
    return facts;
}

/// "meaning x-max-priority": the verdict and what decided it.
std::string judged(migration::Facts const& facts, std::set<std::string> accepted = {})
{
    auto const plan = plan_of(facts, {.accepted = std::move(accepted)});
    auto const& one = plan.queues.front();
    auto text = std::string(to_string(one.verdict));
    return one.reasons.empty() || one.verdict == Verdict::ready ? text : text + " " + one.reasons.front().key;
}

migration::Subscriber subscriber()
{
    return {.vhost = "/",
            .queue = "jobs",
            .user = "app",
            .channel = "10.0.0.5:44934 -> 10.0.0.1:5672 (1)",
            .client = "billing",
            .prefetch = 10};
}

management::Policy policy_named(std::string name, management::PolicyDefinition definition)
{
    return {.vhost = "/", .name = std::move(name), .pattern = "^j", .definition = std::move(definition)};
}

} // namespace

TEST_CASE("what no quorum queue can be stays classic")
{
    migration::QueueFacts queue{.queue = classic("jobs")};
    CHECK(judged(facts_with(queue, "4.3.6")) == "ready");
    queue.durable = false;
    CHECK(judged(facts_with(queue, "4.3.6")) == "stays-classic transient");
    queue.auto_delete = true;
    CHECK(judged(facts_with(queue, "4.3.6")) == "stays-classic auto-delete");
    queue.queue.exclusive = true;
    CHECK(judged(facts_with(queue, "4.3.6")) == "stays-classic exclusive");
    CHECK(judged(facts_with({.queue = classic("amq.gen-x")}, "4.3.6")) == "stays-classic server-named");
    queue.queue.type = "quorum";
    CHECK(judged(facts_with(queue, "4.3.6")) == "done");
}

TEST_CASE("priorities change their meaning before RabbitMQ 4.3, unless that is accepted")
{
    migration::QueueFacts const queue{.queue = classic("jobs", {{"x-max-priority", "10"}})};
    CHECK(judged(facts_with(queue, "3.13.7")) == "meaning x-max-priority");
    CHECK(judged(facts_with(queue, "4.0.5")) == "meaning x-max-priority");
    CHECK(judged(facts_with(queue, "4.0.5"), {"x-max-priority"}) == "ready");
    CHECK(judged(facts_with(queue, "4.3.6")) == "ready");
}

TEST_CASE("reject-publish-dlx changes its meaning, be it by argument or by policy")
{
    CHECK(judged(facts_with({.queue = classic("jobs", {{"x-overflow", R"("reject-publish-dlx")"}})}, "4.3.6")) ==
          "meaning x-overflow");
    auto facts = facts_with({.queue = classic("jobs")}, "4.3.6");
    facts.policies = {policy_named("limits", {{"overflow", R"("reject-publish-dlx")"}, {"max-length", "10"}})};
    CHECK(judged(facts) == "meaning x-overflow");
}

TEST_CASE("limits that quorum queues of old brokers lack keep a queue classic")
{
    migration::QueueFacts const ttl{.queue = classic("jobs", {{"x-message-ttl", "60000"}})};
    CHECK(judged(facts_with(ttl, "3.8.9")) == "stays-classic x-message-ttl");
    CHECK(judged(facts_with(ttl, "3.9.0")) == "stays-classic x-message-ttl");
    CHECK(judged(facts_with(ttl, "3.10.8")) == "ready");
    migration::QueueFacts const overflow{.queue = classic("jobs", {{"x-overflow", R"("reject-publish")"}})};
    CHECK(judged(facts_with(overflow, "3.8.9")) == "stays-classic x-overflow");
    CHECK(judged(facts_with(overflow, "3.9.0")) == "ready");
}

TEST_CASE("a queue that expires without use could be deleted while its consumers are switched")
{
    migration::QueueFacts const queue{.queue = classic("jobs", {{"x-expires", "60000"}})};
    CHECK(judged(facts_with(queue, "4.3.6")) == "meaning x-expires");
    CHECK(judged(facts_with(queue, "4.3.6"), {"x-expires"}) == "ready");
}

TEST_CASE("programs that declare the queue need a setting, where there is one, or a change")
{
    auto facts = facts_with({.queue = classic("jobs")}, "3.10.8");
    facts.relaxed = false;
    facts.subscribers = std::vector{subscriber()};
    CHECK(judged(facts) == "clients declare");
    CHECK(plan_of(facts, {}).queues.front().reasons.front().clients ==
          std::vector<std::string>{"app@10.0.0.5:44934 (billing)"});
    facts.version = "3.11.15";
    CHECK(judged(facts) == "clients declare");
    facts.version = "3.11.16";
    CHECK(judged(facts) == "configuration declare");
    facts.quorum_vhosts = {"/"};
    CHECK(judged(facts) == "configuration declare");
    facts.version = "4.0.5";
    CHECK(judged(facts) == "ready");
}

TEST_CASE("consumers that a quorum queue would not serve as before have to change")
{
    auto const with = [](migration::Subscriber one, std::string version) {
        auto facts = facts_with({.queue = classic("jobs")}, std::move(version));
        facts.subscribers = std::vector{std::move(one)};
        return judged(facts);
    };
    auto one = subscriber();
    CHECK(with(one, "4.0.5") == "ready");
    one.global_prefetch = true;
    CHECK(with(one, "4.0.5") == "clients global-prefetch");
    CHECK(with(one, "4.3.6") == "ready");
    one.queue = "other";
    CHECK(with(one, "4.0.5") == "ready");
    one = subscriber();
    one.cancels_on_failover = true;
    CHECK(with(one, "3.13.7") == "clients x-cancel-on-ha-failover");
    CHECK(with(one, "4.0.5") == "ready");
    one.exclusive = true;
    CHECK(with(one, "4.3.6") == "clients exclusive-consumer");
}

TEST_CASE("without an answer on consumers nothing is called ready")
{
    auto facts = facts_with({.queue = classic("jobs")}, "4.3.6");
    facts.subscribers = management::Problem{management::Problem::Kind::permission, "user lacks the tag monitoring"};
    CHECK(judged(facts) == "unknown consumers");
    CHECK_FALSE(plan_of(facts, {}).ready());
}

TEST_CASE("a policy with mirrors is split, so that its limits also apply to quorum queues")
{
    auto facts = facts_with({.queue = classic("jobs")}, "3.13.7");
    facts.policies = {policy_named("ha", {{"ha-mode", R"("all")"}, {"max-length", "10"}, {"queue-mode", R"("lazy")"}})};
    auto const plan = plan_of(facts, {});
    REQUIRE(plan.policies.size() == 1);
    auto const& split = plan.policies.front();
    CHECK(split.queues == std::vector<std::string>{"jobs"});
    CHECK(split.after.name == "ha-quorum");
    CHECK(split.after.apply_to == "quorum_queues");
    CHECK(split.after.definition == management::PolicyDefinition{{"max-length", "10"}});

    facts.version = "3.10.8"; // cannot name a type: by name, above the old one
    facts.queues.front().queue.name = "j.obs";
    auto const old = plan_of(facts, {}).policies.front().after;
    CHECK(old.apply_to == "queues");
    CHECK(old.pattern == "^(j\\.obs)$");
    CHECK(old.priority == 1);

    facts.policies = {policy_named("limits", {{"max-length", "10"}})};
    CHECK(plan_of(facts, {}).policies.empty());
}

TEST_CASE("queues for dead letters are migrated first, then those with few messages")
{
    auto facts = facts_with({.queue = classic("big"), .messages = 5000}, "4.3.6");
    facts.queues.push_back(
        {.queue = classic("small", {{"x-dead-letter-exchange", R"("")"}, {"x-dead-letter-routing-key", R"("dead")"}}),
         .messages = 10});
    facts.queues.push_back({.queue = classic("dead"), .messages = 9000});
    auto const plan = plan_of(facts, {});
    std::vector<std::string> names;
    for (auto const& one : plan.queues) {
        names.push_back(one.facts->queue.name);
    }
    CHECK(names == std::vector<std::string>{"dead", "small", "big"});
    CHECK(plan.messages == 14'010);
    CHECK(plan.time_to_move == std::chrono::seconds(14));
}

TEST_CASE("the default delivery limit of RabbitMQ 4 is not ready until somebody has dealt with it")
{
    auto facts = facts_with({.queue = classic("jobs")}, "4.0.5");
    CHECK(plan_of(facts, {}).added_arguments == management::PolicyDefinition{{"x-delivery-limit", "-1"}});
    facts.version = "3.13.7";
    CHECK(plan_of(facts, {}).added_arguments.empty());
    facts.delivery_limit = 5;
    CHECK(plan_of(facts, {}).added_arguments == management::PolicyDefinition{{"x-delivery-limit", "5"}});
    facts.delivery_limit.reset();
    CHECK(judged(facts) == "ready");
    facts.version = "4.0.5";
    CHECK(judged(facts) == "meaning x-delivery-limit");
    facts.policies = {policy_named("ha", {{"ha-mode", R"("all")"}, {"dead-letter-exchange", R"("dead")"}})};
    CHECK(judged(facts) == "ready");
    facts.policies.front().definition["expires"] = "1000";
    CHECK(judged(facts) == "meaning x-expires");
}

TEST_CASE("no queue is replaced in place while a policy would drop messages from its spare queue")
{
    std::string const key = GENERATE("max-length", "max-length-bytes", "message-ttl");
    auto own = policy_named("own", {{key, "1000"}});
    own.pattern = "^jobs$";
    own.priority = 1;
    auto const check = [](std::vector<management::Policy> policies) {
        migration::check_spare_policies(classic("jobs"), {std::move(policies), policy::rules_of("3.13.7")});
    };
    CHECK_NOTHROW(check({policy_named("all", {{key, "10"}})}));
    CHECK_THROWS_WITH(check({own, policy_named("all", {{key, "10"}})}), Catch::Contains(key));
    CHECK_THROWS_WITH(check({policy_named("all", {{"expires", "10"}})}), Catch::Contains("expires"));
}

TEST_CASE("no queue is replaced in place before the policy that keeps its limits is set")
{
    auto facts = facts_with({.queue = classic("jobs")}, GENERATE("3.10.8", "3.13.7"));
    auto const check = [&] {
        check_split_policies(classic("jobs"), plan_of(facts, {}), {facts.policies, policy::rules_of(facts.version)});
    };
    facts.policies = {policy_named("ha", {{"ha-mode", R"("all")"}})};
    CHECK_NOTHROW(check());
    facts.policies.front().definition["max-length"] = "10";
    CHECK_THROWS_WITH(check(), Catch::Contains("would lose max-length"));
    facts.policies.push_back(plan_of(facts, {}).policies.front().after);
    CHECK_NOTHROW(check());
}
