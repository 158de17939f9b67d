#include "migration/beside.hpp"
#include "migration/run.hpp"
#include "support/catch.hpp"

#include <algorithm>

using namespace rmqha;
using migration::Mode;
using migration::Verdict;
using topology::Kind;

namespace {

using Strings = std::vector<std::string>;

/// A vhost whose classic queues are to be migrated, with nothing in their way.
struct Scene {
    migration::Facts facts{.source = {.version = "3.13.7", .vhost = "/"},
                           .target = {.version = "4.2.5", .vhost = "/"},
                           .subscribers = std::vector<migration::Subscriber>{},
                           .default_queue_type = "classic",
                           .default_exchange_used = false,
                           .relaxed = true,
                           .delivery_limit = 50};
    migration::PlanOptions options{};

    /// With the queue "jobs", which is bound to the exchange "work".
    explicit Scene(std::string const& version, topology::Arguments arguments = {}, Mode mode = Mode::undecided)
    {
        facts.mode = mode;
        facts.target.version = version;
        facts.source.version = mode == Mode::elsewhere ? "3.13.7" : version;
        facts.source.exchanges.push_back({.name = "work"});
        add({.name = "jobs", .arguments = std::move(arguments)}, "work");
    }

    topology::Queue& jobs() { return facts.source.queues.front(); }

    void add(topology::Queue queue, std::string const& exchange, std::uint64_t messages = 0)
    {
        facts.source.bindings.push_back(
            {.source = exchange, .destination = {Kind::queue, queue.name}, .routing_key = queue.name});
        facts.messages[queue.name] = messages;
        if (queue.type == "classic") {
            facts.queues.push_back(queue.name);
        }
        facts.source.queues.push_back(std::move(queue));
    }

    management::Policy& set(std::string name, double priority, management::PolicyDefinition definition)
    {
        return facts.source.policies.emplace_back(management::Policy{.vhost = "/",
                                                                     .name = std::move(name),
                                                                     .pattern = "^j",
                                                                     .priority = priority,
                                                                     .definition = std::move(definition)});
    }

    migration::Plan plan()
    {
        if (facts.mode != Mode::elsewhere) {
            facts.target = facts.source;
        }
        return plan_of(facts, options);
    }

    migration::QueueVerdict verdict()
    {
        auto const all = plan().queues;
        return *std::ranges::find(all, jobs().name, &migration::QueueVerdict::name);
    }

    /// "meaning x-max-priority": the verdict and what decided it.
    std::string judged()
    {
        auto const one = verdict();
        auto text = std::string(to_string(one.verdict));
        return one.reasons.empty() || one.verdict == Verdict::ready ? text : text + " " + one.reasons.front().key;
    }

    /// What the queue "jobs" does in the target when all that the plan needs is declared there.
    topology::QueueBehavior behavior_in_target()
    {
        topology::Model const model(with(facts.target, plan().declarations));
        return model.behavior(*model.queue("jobs"));
    }
};

migration::Subscriber subscriber()
{
    return {.vhost = "/",
            .queue = "jobs",
            .user = "app",
            .channel = "10.0.0.5:44934 -> 10.0.0.1:5672 (1)",
            .client = "billing",
            .prefetch = 10};
}

Strings names_in(auto const& objects)
{
    Strings names;
    for (auto const& one : objects) {
        names.push_back(one.name);
    }
    return names;
}

Strings keys_in(std::vector<topology::Difference> const& differences)
{
    Strings keys;
    std::ranges::transform(differences, std::back_inserter(keys), &topology::Difference::key);
    return keys;
}

} // namespace

TEST_CASE("what no quorum queue can be stays classic", "[migration]")
{
    Scene scene("4.3.6");
    CHECK(scene.judged() == "ready");
    scene.jobs().durable = false;
    CHECK(scene.judged() == "stays-classic transient");
    scene.jobs().auto_delete = true;
    CHECK(scene.judged() == "stays-classic auto-delete");
    scene.jobs().exclusive = true;
    CHECK(scene.judged() == "stays-classic exclusive");
    CHECK_FALSE(scene.plan().ready);
    scene.options.named = false; // --all skips it
    CHECK(scene.plan().ready);
    scene.jobs().type = "quorum";
    CHECK(scene.judged() == "done");
}

TEST_CASE("queues of plugins are not migrated unasked", "[migration]")
{
    Scene scene("3.13.7");
    scene.facts.links = migration::Links{.shovel_queues = {{"jobs", "out"}}};
    CHECK(scene.judged() == "clients shovel");
    scene.facts.messages["mqtt-subscription-dev1qos1"] = 0;
    scene.facts.queues = {scene.jobs().name = "mqtt-subscription-dev1qos1"};
    CHECK(scene.judged() == "stays-classic plugin-queue");
    scene.options.accepted = {"plugin-queue"};
    CHECK(scene.judged() == "ready");
}

TEST_CASE("priorities change their meaning in each release, unless that is accepted", "[migration]")
{
    topology::Arguments const arguments{{"x-max-priority", "10"}};
    CHECK(Scene("3.13.7", arguments).judged() == "meaning x-max-priority");
    Scene scene("4.0.5", arguments);
    CHECK(scene.judged() == "meaning x-max-priority");
    scene.options.accepted = {"x-max-priority"};
    CHECK(scene.judged() == "ready");
    CHECK(Scene("4.3.6", arguments).judged() == "meaning x-max-priority");
    CHECK_THAT(Scene("4.3.6", arguments).verdict().reasons.front().text,
               Catch::Contains("without a priority counts as 4"));
    CHECK(Scene("4.3.6", {{"x-max-priority", "100"}}).judged() == "meaning x-max-priority");
}

TEST_CASE("reject-publish-dlx changes its meaning, and never becomes drop-head", "[migration]")
{
    CHECK(Scene("4.3.6", {{"x-overflow", R"("reject-publish-dlx")"}, {"x-max-length", "9"}}).judged() ==
          "meaning x-overflow");
    Scene scene("4.2.5", {}, Mode::elsewhere);
    scene.set("limits", 0, {{"overflow", R"("reject-publish-dlx")"}, {"max-length", "10"}});
    CHECK(scene.judged() == "meaning x-overflow");
    CHECK(scene.behavior_in_target().overflow == topology::Overflow::reject_publish);
    CHECK(scene.behavior_in_target().unknown.empty());
}

TEST_CASE("limits that quorum queues of old brokers lack keep a queue classic", "[migration]")
{
    topology::Arguments const ttl{{"x-message-ttl", "60000"}};
    CHECK(Scene("3.8.9", ttl).judged() == "stays-classic x-message-ttl");
    CHECK(Scene("3.9.0", ttl).judged() == "stays-classic x-message-ttl");
    CHECK(Scene("3.10.8", ttl).judged() == "clients declare");
    CHECK(Scene("3.8.9", {{"x-overflow", R"("reject-publish")"}}).judged() == "stays-classic x-overflow");
}

TEST_CASE("a target whose default type is quorum would make quorum queues of the delay queues", "[migration]")
{
    for (std::string const type : {"classic", "quorum"}) {
        Scene scene("4.2.5", {}, Mode::elsewhere);
        scene.facts.default_queue_type = type;
        scene.options.accepted = {"declare"};
        scene.add({.name = "delay",
                   .arguments = {{"x-message-ttl", "8000"},
                                 {"x-expires", "10000"},
                                 {"x-dead-letter-exchange", R"("work")"},
                                 {"x-dead-letter-routing-key", R"("jobs")"}}},
                  "amq.direct");
        CHECK(scene.judged() == (type == "quorum" ? "configuration x-expires" : "ready"));
    }
}

TEST_CASE("a queue that expires without use could be deleted while its consumers are switched", "[migration]")
{
    Scene scene("4.3.6", {{"x-expires", "60000"}});
    CHECK(scene.judged() == "meaning x-expires");
    scene.options.accepted = {"x-expires"};
    CHECK(scene.judged() == "ready");
}

TEST_CASE("a queue is only ready when both forms of its old declare are accepted", "[migration]")
{
    auto const judged = [](std::string const& version, std::string const& default_type, bool relaxed) {
        Scene scene(version);
        scene.facts.default_queue_type = default_type;
        scene.facts.relaxed = relaxed;
        scene.facts.delivery_limit = 5;
        return scene.judged();
    };
    CHECK(judged("3.11.15", "classic", true) == "clients declare");
    CHECK(judged("3.11.16", "classic", false) == "configuration declare");
    CHECK(judged("3.13.7", "classic", true) == "ready");
    CHECK(judged("3.13.7", "", true) == "configuration declare"); // the relaxed check needs a type
    CHECK(judged("4.0.5", "", true) == "ready");
    CHECK(judged("4.2.5", "quorum", true) == "configuration declare"); // the delivery limit is compared

    Scene scene("3.13.7");
    scene.facts.default_queue_type = "quorum";
    scene.facts.delivery_limit.reset();
    CHECK(scene.judged() == "ready");
    scene.facts.relaxed = false;
    CHECK_THAT(scene.verdict().reasons.front().text, Catch::Contains("with x-queue-type classic"));
    CHECK(scene.verdict().reasons.front().setting == migration::k_relaxed_setting);
    scene.options.accepted = {"declare"};
    CHECK(scene.verdict().reasons.front().setting.empty());
}

TEST_CASE("consumers that a quorum queue would not serve as before have to change", "[migration]")
{
    auto const with = [](migration::Subscriber one, std::string const& version) {
        Scene scene(version);
        scene.facts.subscribers = std::vector{std::move(one)};
        return scene.judged();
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

    Scene old("3.10.8");
    old.facts.subscribers = std::vector{subscriber()};
    CHECK(old.verdict().reasons.front().clients == Strings{"app@10.0.0.5:44934 (billing)"});
}

TEST_CASE("what is not known is never ready", "[migration]")
{
    Scene scene("4.3.6");
    scene.facts.subscribers =
        management::Problem{management::Problem::Kind::permission, "user lacks the tag monitoring"};
    CHECK(scene.judged() == "unknown consumers");
    CHECK_FALSE(scene.plan().ready);
    CHECK(Scene("4.3.6", {{"x-message-deduplication", "true"}}).judged() == "unknown x-message-deduplication");

    Scene hashed("4.2.5", {}, GENERATE(Mode::in_place, Mode::elsewhere));
    hashed.facts.source.exchanges.front().type = "x-random";
    CHECK(keys_in(hashed.plan().obstacles) == Strings{"x-random"});
    CHECK_THROWS_WITH(ready_queues(hashed.plan()), Catch::Contains("type x-random"));
    hashed.facts.source.exchanges.front().type = "x-consistent-hash";
    REQUIRE(hashed.plan().differences.size() == 1);
    CHECK_THAT(hashed.plan().differences.front().text, Catch::Contains("order of the bindings"));
}

TEST_CASE("that RabbitMQ 4.3 counts properties is an objection for a queue's own size limit", "[migration]")
{
    Scene scene("4.3.6", {}, Mode::in_place);
    auto& cap = scene.set("cap", 0, {{"max-length-bytes", "1000000000"}});
    CHECK(scene.judged() == "meaning max-length-bytes");
    cap.kind = management::PolicyKind::operator_policy;
    CHECK(scene.judged() == "ready");
}

TEST_CASE("clients of AMQP 1.0 are named before their messages lose fields", "[migration]")
{
    Scene scene("4.2.5");
    scene.facts.amqp10_clients = 1;
    CHECK(keys_in(scene.plan().obstacles) == Strings{"amqp-1.0"});
}

TEST_CASE("every plan names the spare queue of an interrupted migration", "[migration]")
{
    auto const mode = GENERATE(Mode::in_place, Mode::elsewhere, Mode::undecided);
    Scene scene("3.13.7", {}, mode);
    scene.facts.source.queues.push_back({.name = "old.rmqha", .type = "quorum"});
    CHECK(keys_in(scene.plan().differences) == Strings{"interrupted"});
    CHECK(scene.plan().ready == (mode == Mode::in_place));
}

TEST_CASE("a binding that cannot be reproduced is refused, whatever is accepted", "[migration]")
{
    Scene scene("3.13.7");
    scene.facts.source.bindings.front().arguments = {{"n", "4"}};
    scene.facts.source.bindings.front().properties_key = "jobs~TJ4l9g";
    scene.options.accepted = {"binding"};
    CHECK(scene.judged() == "unknown binding");
}

TEST_CASE("a queue that is down is not ready, and does not hold up the others", "[migration]")
{
    Scene scene("3.13.7");
    scene.add({.name = "other"}, "work");
    scene.facts.messages.erase("jobs");
    CHECK(scene.judged() == "unknown down");
    CHECK(ready_queues(scene.plan()) == Strings{"other"});
}

TEST_CASE("a policy with mirrors is split, so that its limits also apply to quorum queues", "[migration]")
{
    Scene scene("3.13.7");
    scene.set("ha", 0, {{"ha-mode", R"("all")"}, {"max-length", "10"}, {"queue-mode", R"("lazy")"}});
    auto const plan = scene.plan();
    REQUIRE(plan.policies.size() == 1);
    auto const& split = plan.policies.front();
    CHECK(split.queues == Strings{"jobs"});
    CHECK(split.after.name == "ha-quorum");
    CHECK(split.after.apply_to == "quorum_queues");
    CHECK(split.after.definition == management::PolicyDefinition{{"max-length", "10"}});
    CHECK(scene.judged() == "configuration policy");
    scene.facts.source.policies.push_back(split.after);
    CHECK(scene.judged() == "ready");
    CHECK(scene.plan().policies.empty());
}

TEST_CASE("a policy names its queues where it cannot name their type, or would change others", "[migration]")
{
    bool const old = GENERATE(true, false);
    Scene scene(old ? "3.10.8" : "3.13.7");
    scene.set("ha", 0, {{"ha-mode", R"("all")"}, {"max-length", "10"}});
    scene.add({.name = "j.2"}, "work");
    scene.add({.name = "journal", .type = "quorum"}, "work");
    auto const plan = scene.plan();
    REQUIRE(plan.policies.size() == 1);
    CHECK(plan.policies.front().after.apply_to == (old ? "queues" : "quorum_queues"));
    CHECK(plan.policies.front().after.pattern == "^(j\\.2|jobs)$");
    CHECK(plan.policies.front().after.priority == 1);
    CHECK(plan.differences.empty());
}

TEST_CASE("a policy that one with only mirrors outranked does not take over the quorum queue", "[migration]")
{
    Scene scene("4.2.5", {}, Mode::elsewhere);
    scene.set("ha", 5, {{"ha-mode", R"("all")"}});
    scene.set("cap", 0, {{"max-length", "100"}}).pattern = ".*";
    scene.add({.name = "other"}, "work");
    CHECK(scene.judged() == "ready");
    CHECK_FALSE(scene.behavior_in_target().max_length);
    CHECK(names_in(scene.plan().declarations.policies) == Strings{"cap", "ha-quorum"});

    scene.facts.target = with(scene.facts.target, scene.plan().declarations); // the next run adds nothing
    auto const again = scene.plan().declarations;
    CHECK(again.policies.size() + again.exchanges.size() + again.queues.size() + again.bindings.size() == 0);

    scene.facts.mode = Mode::in_place;
    CHECK(scene.judged() == "configuration policy");
}

TEST_CASE("a limit of the target's own is a difference, and is not overruled", "[migration]")
{
    Scene scene("4.2.5", {}, Mode::elsewhere);
    scene.facts.target.policies = {{.vhost = "/", .name = "cap", .pattern = ".*", .definition = {{"max-length", "5"}}}};
    CHECK(scene.judged() == "meaning max-length");
    CHECK(scene.plan().declarations.policies.empty());
}

TEST_CASE("all that a message can reach comes along, or is named", "[migration]")
{
    Scene scene("4.2.5", {{"x-dead-letter-exchange", R"("dlx")"}}, Mode::elsewhere);
    scene.facts.source.exchanges.push_back({.name = "dlx", .type = "fanout"});
    scene.facts.source.exchanges.push_back({.name = "rest", .type = "fanout"});
    scene.facts.source.exchanges.push_back({.name = "apart"});
    scene.set("ae", 0, {{"alternate-exchange", R"("rest")"}}).pattern = "^work$";
    scene.add({.name = "dead"}, "dlx");
    scene.add({.name = "unrouted", .type = "quorum", .arguments = {{"x-delivery-limit", "5"}}}, "rest");
    scene.add({.name = "reply", .auto_delete = true}, "work");
    scene.facts.links = migration::Links{.names = {"shovel \"out\""}};
    scene.options.named = false;
    auto plan = scene.plan();
    CHECK(plan.ready);
    CHECK_THAT(names_in(plan.declarations.exchanges), Catch::UnorderedEquals(Strings{"work", "dlx", "rest"}));
    CHECK_THAT(names_in(plan.declarations.queues), Catch::UnorderedEquals(Strings{"jobs", "dead", "unrouted"}));
    CHECK(names_in(plan.declarations.policies) == Strings{"ae"});
    CHECK(keys_in(plan.differences) == Strings{"temporary", "companion", "links"});

    scene.facts.queues = {"jobs"};
    CHECK(scene.judged() == "meaning dead-letters");
    CHECK(keys_in(scene.plan().obstacles) == Strings{"route"});
}

TEST_CASE("a queue of the target that cannot take the place of a classic one is refused", "[migration]")
{
    Scene scene("4.2.5", {}, Mode::elsewhere);
    scene.facts.target.queues = {{.name = "jobs"}};
    CHECK(scene.judged() == "meaning target");
    scene.facts.target.queues.front().type = "quorum"; // without the delivery limit
    CHECK(scene.judged() == "meaning target");
}

TEST_CASE("queues for dead letters are migrated first, then those with few messages", "[migration]")
{
    Scene scene("4.3.6", {{"x-dead-letter-exchange", R"("")"}, {"x-dead-letter-routing-key", R"("dead")"}});
    scene.add({.name = "big"}, "work", 5000);
    scene.add({.name = "dead"}, "work", 9000);
    auto const plan = scene.plan();
    CHECK(names_in(plan.queues) == Strings{"dead", "jobs", "big"});
    CHECK(plan.messages == 14'000);
}

TEST_CASE("the time of a migration grows with its queues, their messages and replicas, and the distance", "[migration]")
{
    Scene scene("4.3.6", {}, Mode::in_place);
    auto time = scene.plan().time_to_move;
    auto const has_grown = [&] {
        auto const before = std::exchange(time, scene.plan().time_to_move);
        return time > 2 * before;
    };
    for (int number = 0; number < 100; ++number) {
        scene.add({.name = "q" + std::to_string(number)}, "work");
    }
    CHECK(has_grown());
    scene.facts.nodes = 3;
    CHECK(std::exchange(time, scene.plan().time_to_move) < scene.plan().time_to_move);
    scene.facts.round_trip = std::chrono::milliseconds(50);
    CHECK(has_grown());
    scene.facts.messages["jobs"] = 1'000'000;
    CHECK(has_grown());
    CHECK(scene.plan().stops_consumers);
}

TEST_CASE("the time of a migration is that of the benchmark", "[migration]")
{
    Scene scene("4.3.6", {}, Mode::in_place);
    for (int number = 1; number < 200; ++number) {
        scene.add({.name = "q" + std::to_string(number)}, "work");
    }
    CHECK(scene.plan().time_to_move == std::chrono::seconds(13)); // 60 ms for each queue with its binding, and one wait
    scene.facts.nodes = 3;
    scene.facts.messages["jobs"] = 450'000;
    CHECK(scene.plan().time_to_move == std::chrono::seconds(248)); // 4,500 messages a second; all times 2.2; two waits
}

TEST_CASE("a plan for another vhost names the queues and exchanges that stay behind", "[migration]")
{
    Scene scene("4.3.6", {}, Mode::elsewhere);
    scene.facts.source.exchanges.push_back({.name = "payments"});
    scene.add({.name = "refunds", .type = "quorum"}, "payments", 7);
    scene.facts.others = {"refunds"};
    scene.facts.is_whole_vhost = true;
    auto const plan = scene.plan();
    REQUIRE(plan.differences.size() == 2);
    CHECK_THAT(plan.differences.front().text, Catch::Contains("stays here with 7 messages"));
    CHECK(plan.differences.back().object.name == "payments");
    CHECK(plan.obstacles.empty());
}

TEST_CASE("no delivery limit is a policy that lasts through an upgrade, if the user may set one", "[migration]")
{
    auto const [version, limit] = GENERATE(std::pair("3.13.7", "1000000000"), std::pair("4.2.5", "-1"));
    Scene scene(version, {}, GENERATE(Mode::in_place, Mode::elsewhere));
    scene.facts.delivery_limit = migration::k_unlimited;
    CHECK(scene.judged() == "ready");
    REQUIRE(scene.plan().declarations.policies.size() == 1);
    CHECK(scene.plan().declarations.policies.front().definition.at("delivery-limit") == limit);
    scene.facts.may_set_policies = false;
    CHECK(scene.plan().declarations.policies.empty());
    CHECK(scene.judged() == "ready");
}

TEST_CASE("Celery's queues are not ready where quorum queues refuse its prefetch", "[migration]")
{
    Scene scene("4.2.5");
    scene.facts.source.exchanges.insert(scene.facts.source.exchanges.end(),
                                        {{.name = "celery.pidbox"}, {.name = "jobs"}});
    CHECK(scene.judged() == "ready");
    scene.facts.source.bindings.front().source = "jobs";
    CHECK(scene.judged() == "clients global-prefetch");
    scene.facts.source.version = "4.3.6";
    CHECK(scene.judged() == "ready");
}

TEST_CASE("messages that are surely too large for RabbitMQ 4 are an objection", "[migration]")
{
    Scene scene("4.2.5", {}, Mode::elsewhere);
    scene.facts.messages["jobs"] = 2;
    scene.facts.bytes["jobs"] = 100'000'000;
    CHECK(scene.judged() == "configuration message-size");
    scene.facts.messages["jobs"] = 1000;
    CHECK(scene.judged() == "ready");
}

TEST_CASE("the default delivery limit of RabbitMQ 4 is not ready until somebody has dealt with it", "[migration]")
{
    auto const limit = [](std::string const& version, std::int64_t chosen) {
        Scene scene(version, {}, Mode::elsewhere);
        scene.facts.delivery_limit = chosen;
        return scene.plan().declarations.queues.front().arguments["x-delivery-limit"];
    };
    CHECK(limit("4.0.5", migration::k_unlimited).empty());
    CHECK(limit("3.13.7", migration::k_unlimited).empty());
    CHECK(limit("3.13.7", 5) == "5");

    Scene scene("4.0.5");
    scene.facts.delivery_limit.reset();
    CHECK(scene.judged() == "meaning x-delivery-limit");
    scene.set("dead", 0, {{"dead-letter-exchange", R"("amq.fanout")"}});
    CHECK(scene.judged() == "meaning x-delivery-limit"); // no queue is bound to it
    scene.add({.name = "dead", .type = "quorum"}, "amq.fanout");
    CHECK(scene.judged() == "ready");
}

TEST_CASE("the spare queue keeps messages, and dead-letters those that expire as the old queue would", "[migration]")
{
    Scene scene("4.2.5", {{"x-dead-letter-exchange", R"("work")"}, {"x-overflow", R"("reject-publish")"}},
                Mode::in_place);
    CHECK_FALSE(scene.verdict().spare.shield);
    scene.set("cap", 0, {{"max-length", "100"}, {"message-ttl", "500"}, {"dead-letter-routing-key", R"("late")"}});
    auto const spare = scene.verdict().spare;
    REQUIRE(spare.shield);
    auto policies = scene.facts.source.policies;
    policies.push_back(*spare.shield);
    auto behavior =
        topology::Policies("4.2.5", "/", policies)
            .behavior(topology::Queue{.name = "jobs.rmqha", .type = "quorum", .arguments = spare.arguments});
    CHECK(behavior.dead_letter_exchange == "work");
    CHECK(behavior.dead_letter_routing_key == "late");
    CHECK_FALSE(behavior.message_ttl);
    CHECK_FALSE(behavior.max_length);
    CHECK_FALSE(behavior.delivery_limit);
}

TEST_CASE("no queue is replaced in place while an operator policy would drop messages from its spare queue",
          "[migration]")
{
    std::string const key = GENERATE("max-length", "max-length-bytes", "message-ttl");
    Scene scene("3.13.7", {}, Mode::in_place);
    scene.set("all", 0, {{key, "10"}}).kind = management::PolicyKind::operator_policy;
    CHECK(scene.judged() == "ready");
    auto& own = scene.set("own", 1, {{key, "1000"}});
    own.kind = management::PolicyKind::operator_policy;
    own.pattern = "^jobs$";
    CHECK(scene.judged() == "meaning spare-queue");
}

TEST_CASE("no queue is replaced in place unless it is known that nothing comes through the default exchange",
          "[migration]")
{
    Scene scene("3.13.7", {}, Mode::in_place);
    CHECK(scene.judged() == "ready");
    scene.facts.default_exchange_used = std::nullopt;
    CHECK(scene.judged() == "unknown default-exchange");
    scene.options.accepted = {"default-exchange"};
    CHECK(scene.judged() == "ready");
    scene.add({.name = "retry",
               .arguments = {{"x-dead-letter-exchange", R"("")"}, {"x-dead-letter-routing-key", R"("jobs")"}}},
              "work");
    CHECK(scene.judged() == "meaning dead-letters");

    Scene unbound("3.13.7", {}, Mode::in_place);
    unbound.facts.source.bindings.clear();
    CHECK(unbound.judged() == "clients default-exchange");
}

TEST_CASE("a long delay that would start again is an objection, and a short one a note", "[migration]")
{
    Scene scene("4.2.5", {{"x-message-ttl", "1000000000"}, {"x-dead-letter-exchange", R"("amq.fanout")"}});
    auto const has_note = [&] {
        return std::ranges::count(scene.verdict().reasons, "delay-queue", &migration::Reason::key) > 0;
    };
    CHECK_FALSE(has_note());
    scene.facts.messages["jobs"] = 5;
    CHECK(scene.judged() == "meaning delay-queue");
    scene.jobs().arguments["x-message-ttl"] = "40000";
    CHECK(scene.judged() == "ready");
    CHECK(has_note());
}
