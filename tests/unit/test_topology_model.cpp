#include "base/error.hpp"
#include "support/catch.hpp"
#include "topology/difference.hpp"

#include <fmt/format.h>

using namespace rmqha;
using topology::Kind;
using topology::Model;
using topology::Topology;

namespace {

using Names = std::set<std::string>;
using Lines = std::vector<std::string>;

topology::Binding bound(std::string exchange, std::string queue, std::string key = {})
{
    return {
        .source = std::move(exchange), .destination = {Kind::queue, std::move(queue)}, .routing_key = std::move(key)};
}

management::Policy policy_of(std::string name, double priority, management::PolicyDefinition definition)
{
    return {.vhost = "/",
            .name = std::move(name),
            .pattern = "^orders$",
            .priority = priority,
            .definition = std::move(definition)};
}

/// Orders with a retry queue, and a queue for what is unroutable.
Topology shop()
{
    return {
        .version = "3.13.7",
        .vhost = "/",
        .queues = {{.name = "orders"},
                   {.name = "retry", .arguments = {{"x-message-ttl", "500"}, {"x-dead-letter-exchange", R"("work")"}}},
                   {.name = "unrouted"}},
        .exchanges = {{.name = "work", .type = "topic", .arguments = {{"alternate-exchange", R"("rest")"}}},
                      {.name = "rest", .type = "fanout"}},
        .bindings = {bound("work", "orders", "order.*"), bound("rest", "unrouted")}};
}

/// "loss orders max-length" for each difference.
Lines compared(Topology const& before, Topology const& after)
{
    Lines lines;
    for (auto const& one : differences(Model(before), Model(after))) {
        lines.push_back(fmt::format("{} {} {}", to_string(one.impact), one.object.name, one.key));
    }
    return lines;
}

topology::QueueBehavior behavior_on(std::string const& version, topology::Queue const& queue,
                                    std::vector<management::Policy> policies = {})
{
    return topology::Policies(version, "/", std::move(policies)).behavior(queue);
}

} // namespace

TEST_CASE("topic patterns match words", "[topology]")
{
    CHECK(topology::topic_matches("a.*", "a.b"));
    CHECK_FALSE(topology::topic_matches("a.*", "a"));
    CHECK_FALSE(topology::topic_matches("a.*", "a.b.c"));
    CHECK(topology::topic_matches("a.#", "a"));
    CHECK(topology::topic_matches("#.c.#.e", "a.b.c.e"));
    CHECK(topology::topic_matches("#", ""));
    CHECK_FALSE(topology::topic_matches("*", ""));
}

TEST_CASE("a message follows bindings, other exchanges and alternate exchanges", "[topology]")
{
    auto vhost = shop();
    vhost.bindings.push_back({.source = "amq.fanout", .destination = {Kind::exchange, "work"}});
    vhost.bindings.push_back({.source = "work", .destination = {Kind::exchange, "amq.fanout"}, .routing_key = "loop"});
    vhost.bindings.push_back({.source = "amq.headers",
                              .destination = {Kind::queue, "retry"},
                              .arguments = {{"x-match", R"("all")"}, {"a", "1"}, {"b", R"("undefined")"}}});
    Model const model(vhost);
    CHECK(model.route({"work", "order.new"}).queues == Names{"orders"});
    CHECK(model.route({"amq.fanout", "other"}).queues == Names{"unrouted"});
    CHECK(model.route({"work", "loop"}).queues.empty());
    CHECK(model.route({"work"}).queues == Names{"orders", "unrouted"});
    CHECK(model.route({"", "retry"}).queues == Names{"retry"});
    CHECK(model.route({"gone", "key"}).queues.empty());
    CHECK(model.route({"amq.headers", "", topology::Arguments{{"a", "1"}, {"b", "2"}}}).queues == Names{"retry"});
    CHECK(model.route({"amq.headers", "", topology::Arguments{{"a", "1"}}}).queues.empty());
}

TEST_CASE("a queue's behavior comes from arguments, policies and the defaults of its version", "[topology]")
{
    using topology::Overflow;
    topology::Queue queue{.name = "orders",
                          .arguments = {{"x-max-length", "50"}, {"x-overflow", R"("reject-publish")"}}};
    std::vector const policies{policy_of("cap", 0, {{"max-length", "10"}, {"overflow", R"("drop-head")"}})};
    CHECK(behavior_on("3.13.7", queue, policies).max_length == 10);
    CHECK(behavior_on("3.13.7", queue, policies).overflow == Overflow::reject_publish);
    CHECK_FALSE(behavior_on("4.2.5", queue).delivery_limit);
    queue.type = "quorum";
    CHECK(behavior_on("3.13.7", queue, policies).overflow == Overflow::drop_head);
    CHECK_FALSE(behavior_on("3.13.7", queue).delivery_limit);
    CHECK(behavior_on("4.2.5", queue).delivery_limit == 20);
    queue.arguments = {
        {"x-overflow", R"("reject-publish-dlx")"}, {"x-delivery-limit", "-1"}, {"x-max-length-bytes", "9"}};
    CHECK(behavior_on("4.2.5", queue).overflow == Overflow::drop_head);
    CHECK_FALSE(behavior_on("4.2.5", queue).delivery_limit);
    CHECK(behavior_on("3.13.7", queue).delivery_limit == 0);
    CHECK_FALSE(behavior_on("4.2.5", queue).counts_properties);
    CHECK(behavior_on("4.3.6", queue).counts_properties);
}

TEST_CASE("what the model does not know is named", "[topology]")
{
    auto const unknown = [](topology::Queue const& queue, std::vector<management::Policy> policies = {}) {
        auto const all = behavior_on("4.2.5", queue, std::move(policies)).unknown;
        return all.empty() ? "" : all.front().key;
    };
    CHECK(unknown({.name = "orders", .arguments = {{"x-max-priority", "3"}, {"owner", "1"}}}).empty());
    CHECK(unknown({.name = "orders", .arguments = {{"x-message-deduplication", "true"}}}) == "x-message-deduplication");
    CHECK(unknown({.name = "orders"}, {policy_of("p", 0, {{"shards-per-node", "2"}})}) == "shards-per-node");
    CHECK(unknown({.name = "orders", .type = "delayed"}) == "delayed");
    CHECK(unknown({.name = "mqtt-subscription-dev1qos1"}) == "plugin-queue");
    CHECK(unknown({.name = "orders"}, {policy_of("a", 0, {{"max-length", "1"}}),
                                       policy_of("b", 0, {{"max-length", "2"}})}) == "policy-tie");
    CHECK(unknown({.name = "orders"},
                  {policy_of("a", 0, {{"max-length", "1"}}), policy_of("b", 0, {{"max-length", "1"}})})
              .empty());
}

TEST_CASE("keys that a queue gains count like those that it loses", "[topology]")
{
    auto before = shop();
    before.policies = {policy_of("ha", 5, {{"ha-mode", R"("all")"}}), policy_of("cap", 0, {{"max-length", "100"}})};
    CHECK(compared(before, before).empty());
    auto const classic = before;
    auto quorum = classic;
    quorum.queues.front().type = "quorum";
    CHECK(compared(classic, quorum) == Lines{"loss orders max-length"});
    CHECK(compared(quorum, classic) == Lines{"change orders max-length"});
}

TEST_CASE("messages that would no longer arrive are a difference", "[topology]")
{
    auto after = shop();
    remove(after, {{Kind::queue, "orders"}});
    CHECK(compared(shop(), after) == Lines{"loss retry dead-letters", "change work route"});
    after = shop();
    after.exchanges.front().arguments.clear();
    CHECK(compared(shop(), after) == Lines{"loss retry dead-letters", "loss work alternate-exchange"});
}

TEST_CASE("what is not known only counts for objects that a change touches", "[topology]")
{
    auto before = shop();
    before.queues.front().arguments["x-odd"] = "1";
    auto after = before;
    after.queues.push_back({.name = "new", .arguments = {{"x-odd", "1"}}});
    CHECK(compared(before, after).empty());
    after.queues.front().type = "quorum";
    CHECK(compared(before, after) == Lines{"unknown orders x-odd"});

    auto const found = differences(Model(before), Model(after));
    CHECK(unaccepted(found, topology::Impact::unknown, {"odd"}).empty());
    CHECK_THROWS_WITH(refuse(unaccepted(found, topology::Impact::unknown, {})), Catch::Contains("argument x-odd"));
}

TEST_CASE("an auto-delete exchange goes with its last binding", "[topology]")
{
    auto before = shop();
    before.exchanges.back().auto_delete = true;
    auto after = before;
    remove(after, {{Kind::queue, "unrouted"}});
    CHECK(after.exchanges.size() == 1);
    auto const lines = compared(before, after);
    CHECK(std::ranges::count(lines, "change rest auto-delete") == 1);
}
