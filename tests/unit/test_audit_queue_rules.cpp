#include "support/audit_samples.hpp"
#include "support/catch.hpp"
#include "topology/collect.hpp"

using namespace rmqha;
using audit::Severity;
using test::audited_policy;
using test::audited_queue;
using test::clean_facts;
using test::judged;
using test::verdict;

namespace {

health::Queue mirrored_queue(std::string const& name)
{
    health::Queue queue;
    queue.vhost = "/";
    queue.name = name;
    queue.type = "classic";
    queue.leader = "r1@h1";
    queue.mirrors = std::vector<std::string>{"r2@h2"};
    return queue;
}

/// One queue of this type with these arguments, and one policy for it.
audit::Facts facts_with(std::string const& type, management::PolicyDefinition arguments,
                        management::PolicyDefinition policy = {})
{
    auto facts = clean_facts();
    auto queue = audited_queue("orders", type);
    queue.arguments = std::move(arguments);
    facts.queues = std::vector{queue};
    if (!policy.empty()) {
        facts.policies = std::vector{audited_policy("p", std::move(policy))};
    }
    return facts;
}

} // namespace

TEST_CASE("quorum queues need three members")
{
    auto facts = clean_facts();
    auto& queue = facts.snapshot.queues->front();
    for (auto const count : {1U, 2U}) {
        queue.members.assign(count, "r1@h1");
        auto const findings = judged(facts, "AUDIT-QUORUM-MEMBERS");
        REQUIRE(findings.size() == 1);
        CHECK(findings.front().objects == std::vector<std::string>{R"(queue "orders" in vhost "/")"});
        CHECK(findings.front().remedy == "rmqha queue repair --target 3 orders");
    }
    queue.vhost = "my shop";
    CHECK(judged(facts, "AUDIT-QUORUM-MEMBERS").front().remedy ==
          "rmqha queue repair --target 3 --vhost 'my shop' orders");
    queue.type = "stream";
    CHECK(verdict(facts, "AUDIT-QUORUM-MEMBERS") == Severity::ok);
    queue.type = "quorum";
    queue.members.clear(); // not told
    CHECK(verdict(facts, "AUDIT-QUORUM-MEMBERS") == Severity::ok);
}

TEST_CASE("a delivery limit needs a dead-letter exchange, also the default one")
{
    constexpr auto* k_code = "AUDIT-POISON-DROPPED";
    auto facts = facts_with("quorum", {});
    CHECK(verdict(facts, k_code) == Severity::warning);
    facts.version = "3.13.7";
    CHECK(verdict(facts, k_code) == Severity::ok);
    CHECK(verdict(facts_with("quorum", {}, {{"dead-letter-exchange", R"("dlx")"}}), k_code) == Severity::ok);
    CHECK(verdict(facts_with("quorum", {{"x-delivery-limit", "-1"}}), k_code) == Severity::ok);
    CHECK(verdict(facts_with("quorum", {}, {{"delivery-limit", "1000000000"}}), k_code) == Severity::ok);
    CHECK(verdict(facts_with("classic", {}), k_code) == Severity::ok);
}

TEST_CASE("the size limit of a stream needs segments that fit")
{
    constexpr auto* k_code = "AUDIT-STREAM-SEGMENT";
    CHECK(verdict(facts_with("stream", {{"x-max-length-bytes", "1000000"}}), k_code) == Severity::warning);
    CHECK(verdict(facts_with("stream", {{"x-stream-max-segment-size-bytes", "500000"}},
                             {{"max-length-bytes", "1000000"}}),
                  k_code) == Severity::ok);
    CHECK(verdict(facts_with("stream", {}), k_code) == Severity::ok);
}

TEST_CASE("a durable queue loses its binding with a transient exchange, except with Khepri")
{
    constexpr auto* k_code = "AUDIT-TRANSIENT-EXCHANGE";
    auto facts = clean_facts();
    auto queue = audited_queue("orders", "classic");
    facts.transient_bindings = std::vector<audit::TransientBinding>{{"/", "events", "orders"}};
    for (bool const durable : {false, true}) {
        queue.durable = durable;
        facts.queues = std::vector{queue};
        CHECK(verdict(facts, k_code) == (durable ? Severity::warning : Severity::ok));
    }
    facts.snapshot.khepri = true;
    CHECK(verdict(facts, k_code) == Severity::ok);
}

TEST_CASE("mirrored queues must be durable")
{
    auto facts = clean_facts();
    facts.snapshot.queues->push_back(mirrored_queue("m"));
    auto& queue = facts.snapshot.queues->back();
    CHECK(verdict(facts, "AUDIT-NOT-DURABLE") == Severity::ok);
    queue.durable = false;
    CHECK(verdict(facts, "AUDIT-NOT-DURABLE") == Severity::warning);
    queue.exclusive = true;
    CHECK(verdict(facts, "AUDIT-NOT-DURABLE") == Severity::ok);
    queue.exclusive = false;
    queue.mirrors.emplace();
    CHECK(verdict(facts, "AUDIT-NOT-DURABLE") == Severity::ok);
}

TEST_CASE("a spare queue that an interrupted migration has left")
{
    auto facts = clean_facts();
    facts.snapshot.queues->push_back(mirrored_queue("jobs"));
    CHECK(verdict(facts, "AUDIT-MIGRATION-UNFINISHED") == Severity::ok);
    facts.snapshot.queues->push_back(mirrored_queue("jobs.rmqha"));
    CHECK(judged(facts, "AUDIT-MIGRATION-UNFINISHED").front().remedy == "rmqha queue migrate --in-place jobs");
}

TEST_CASE("a delivery limit: missing by default before 4.0, and where it is switched off")
{
    auto facts = facts_with("quorum", {});
    CHECK(verdict(facts, "AUDIT-DELIVERY-LIMIT") == Severity::ok);
    facts.version = "3.13.7";
    CHECK_THAT(judged(facts, "AUDIT-DELIVERY-LIMIT").front().evidence, Catch::StartsWith("no delivery limit"));
    CHECK(verdict(facts_with("quorum", {{"x-delivery-limit", "-1"}}), "AUDIT-DELIVERY-LIMIT") == Severity::warning);
    auto old = facts_with("quorum", {{"x-delivery-limit", "-1"}}, {{"delivery-limit", "30"}});
    old.version = "3.10.8"; // where it is the lower of the two
    CHECK_THAT(judged(old, "AUDIT-DELIVERY-LIMIT").front().evidence, Catch::Contains("drops every message"));
    CHECK(verdict(old, "AUDIT-DELIVERY-LIMIT") == Severity::critical);
    CHECK(verdict(facts_with("quorum", {{"x-delivery-limit", "-1"}}, {{"delivery-limit", "30"}}),
                  "AUDIT-DELIVERY-LIMIT") == Severity::ok);
    facts.policies = std::vector{audited_policy("p", {{"delivery-limit", "20"}})};
    CHECK(verdict(facts, "AUDIT-DELIVERY-LIMIT") == Severity::ok);
    facts = facts_with("classic", {});
    facts.version = "3.13.7";
    CHECK(verdict(facts, "AUDIT-DELIVERY-LIMIT") == Severity::ok);
}

TEST_CASE("a short delivery limit: the lower of argument and policy counts")
{
    CHECK(verdict(facts_with("quorum", {{"x-delivery-limit", "5"}}), "AUDIT-DELIVERY-LIMIT") == Severity::ok);
    auto const lost =
        judged(facts_with("quorum", {{"x-delivery-limit", "20"}}, {{"delivery-limit", "4"}}), "AUDIT-DELIVERY-LIMIT");
    REQUIRE(lost.size() == 1);
    CHECK_THAT(lost.front().evidence, Catch::StartsWith("delivery limit of 4 without a dead letter exchange"));
    auto const kept = judged(facts_with("quorum", {{"x-delivery-limit", "2"}, {"x-dead-letter-exchange", "\"dlx\""}}),
                             "AUDIT-DELIVERY-LIMIT");
    REQUIRE(kept.size() == 1);
    CHECK_THAT(kept.front().evidence, Catch::StartsWith("delivery limit of 2:") && Catch::Contains("a good message"));

    auto facts = facts_with("quorum", {{"x-delivery-limit", "2"}, {"x-dead-letter-exchange", "\"dlx\""}});
    std::get<0>(facts.queues).push_back(test::audited_queue("bills", "quorum"));
    std::get<0>(facts.queues).back().arguments = {{"x-delivery-limit", "4"}};
    auto const both = judged(facts, "AUDIT-DELIVERY-LIMIT");
    REQUIRE(both.size() == 2);
    CHECK_THAT(both[0].evidence, Catch::StartsWith("delivery limit of 4 without"));
    CHECK_THAT(both[1].evidence, Catch::StartsWith("delivery limit of 2:"));
}

TEST_CASE("queues must be limited in length, streams in size or age")
{
    auto const code = "AUDIT-LENGTH-LIMIT";
    for (auto const* const type : {"classic", "quorum", "stream"}) {
        INFO(type);
        CHECK(verdict(facts_with(type, {}), code) == Severity::warning);
        CHECK(verdict(facts_with(type, {{"x-max-length-bytes", "1"}}), code) == Severity::ok);
        CHECK(verdict(facts_with(type, {}, {{"max-length-bytes", "1"}}), code) == Severity::ok);
    }
    CHECK(verdict(facts_with("classic", {{"x-max-length", "1"}}), code) == Severity::ok);
    CHECK(verdict(facts_with("classic", {{"x-max-age", "\"1D\""}}), code) == Severity::warning);
    CHECK(verdict(facts_with("stream", {{"x-max-age", "\"1D\""}}), code) == Severity::ok);
    CHECK(verdict(facts_with("stream", {{"x-max-length", "1"}}), code) == Severity::warning);
    // A policy that does not apply limits nothing.
    CHECK(verdict(facts_with("quorum", {}, {{"max-length", "1"}, {"queue-mode", "\"lazy\""}}), code) ==
          Severity::warning);
    auto exclusive = facts_with("classic", {});
    std::get<0>(exclusive.queues).front().exclusive = true;
    CHECK(verdict(exclusive, code) == Severity::ok);
}

TEST_CASE("leaders all on one node are found among five and more")
{
    auto facts = clean_facts();
    auto& queues = *facts.snapshot.queues;
    for (int i = 1; i < 4; ++i) {
        queues.push_back(test::healthy_queue("q" + std::to_string(i)));
    }
    CHECK(verdict(facts, "AUDIT-LEADERS-ONE-NODE") == Severity::ok);
    queues.push_back(mirrored_queue("m"));
    auto const findings = judged(facts, "AUDIT-LEADERS-ONE-NODE");
    REQUIRE(findings.size() == 1);
    CHECK(findings.front().objects == std::vector<std::string>{"r1@h1"});
    CHECK_THAT(findings.front().evidence, Catch::StartsWith("leads all 5 replicated queues"));
    queues.back().leader = "r2@h2";
    CHECK(verdict(facts, "AUDIT-LEADERS-ONE-NODE") == Severity::ok);
    queues.back().leader = "r1@h1";
    facts.snapshot.running = {"r1@h1"};
    CHECK(verdict(facts, "AUDIT-LEADERS-ONE-NODE") == Severity::ok);
}

TEST_CASE("a quorum queue that drops what it confirmed is found, whoever asked for it")
{
    auto const* const code = "AUDIT-OVERFLOW";
    auto const* const dlx = "\"reject-publish-dlx\"";
    CHECK(verdict(facts_with("quorum", {{"x-overflow", dlx}}), code) == Severity::warning);
    CHECK(verdict(facts_with("quorum", {}, {{"overflow", dlx}}), code) == Severity::warning);
    // The policy counts, not what the queue was declared with.
    CHECK(verdict(facts_with("quorum", {{"x-overflow", dlx}}, {{"overflow", "\"reject-publish\""}}), code) ==
          Severity::ok);
    CHECK(verdict(facts_with("classic", {{"x-overflow", dlx}}), code) == Severity::ok);
}

TEST_CASE("dead letters need a target, and stop a queue that keeps them for one that does not exist")
{
    auto const* const code = "AUDIT-DEAD-LETTERS";
    auto facts = facts_with("classic", {{"x-dead-letter-exchange", "\"dlx\""}});
    auto const look_up = [&facts](std::string const& exchanges, std::string const& bindings) {
        facts.targets = topology::read_targets(http::Response{.status = 200, .body = exchanges},
                                               http::Response{.status = 200, .body = bindings}, *value_of(facts.queues),
                                               {.version = facts.version, .vhost = {}});
    };
    auto const* const dlx = R"([{"vhost":"/","name":"dlx","type":"direct"}])";
    auto const bound_by = [&facts](std::string const& key) {
        return R"([{"vhost":"/","source":"dlx","routing_key":")" + key + R"(","destination":")" +
               value_of(facts.queues)->front().name + "\"}]";
    };
    look_up("[]", "[]");
    CHECK_THAT(judged(facts, code).front().evidence,
               Catch::Contains("exchange \"dlx\", which does not exist: they are lost"));
    CHECK(verdict(facts, code) == Severity::warning);
    look_up(dlx, "[]");
    CHECK_THAT(judged(facts, code).front().evidence, Catch::Contains("has no bindings"));
    facts = facts_with("classic", {{"x-dead-letter-exchange", "\"dlx\""}, {"x-dead-letter-routing-key", "\"k\""}});
    look_up(dlx, bound_by("other"));
    CHECK_THAT(judged(facts, code).front().evidence, Catch::Contains("routes their key \"k\" to no queue"));
    look_up(dlx, bound_by("k"));
    CHECK(verdict(facts, code) == Severity::ok);
    facts.targets = test::not_permitted();
    CHECK(verdict(facts, code) == Severity::unknown);

    facts = facts_with("quorum", {{"x-dead-letter-exchange", "\"\""},
                                  {"x-dead-letter-routing-key", "\"gone\""},
                                  {"x-dead-letter-strategy", "\"at-least-once\""},
                                  {"x-overflow", "\"reject-publish\""}});
    look_up("[]", "[]");
    CHECK_THAT(judged(facts, code).front().evidence,
               Catch::Contains("queue \"gone\", which does not exist: they stay until the queue is full"));
    CHECK(verdict(facts, code) == Severity::critical);
    std::get<std::vector<management::PolicyQueue>>(facts.queues).push_back({.vhost = "/", .name = "gone", .type = "classic"});
    look_up("[]", "[]");
    CHECK(verdict(facts, code) == Severity::ok);
}

TEST_CASE("durable queues with messages that are not persistent are named")
{
    constexpr auto* code = "AUDIT-TRANSIENT-MESSAGES";
    auto facts = test::clean_facts();
    CHECK(verdict(facts, code) == Severity::ok);
    facts.transient_messages = std::vector{test::audited_queue("digests", "classic")};
    CHECK(verdict(facts, code) == Severity::warning);
    facts.transient_messages = test::not_permitted();
    CHECK(verdict(facts, code) == Severity::unknown);
}

TEST_CASE("the queue of the failover controllers is not audited for limits")
{
    auto facts = test::clean_facts();
    auto const name = GENERATE(as<std::string>(), "rmqha.failover", "jobs");
    facts.queues = std::vector<management::PolicyQueue>{{.vhost = "/", .name = name, .type = "quorum"}};
    for (auto const* const code : {"AUDIT-LENGTH-LIMIT", "AUDIT-POISON-DROPPED"}) {
        CHECK(verdict(facts, code) == (name == "jobs" ? Severity::warning : Severity::ok));
    }
}
