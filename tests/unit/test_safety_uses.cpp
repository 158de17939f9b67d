#include "maintenance/step_costs.hpp"
#include "safety/confirms.hpp"
#include "safety/use_reader.hpp"
#include "support/catch.hpp"
#include "support/fake_context.hpp"
#include "support/fake_network.hpp"

#include <fmt/format.h>

using namespace rmqha;
using safety::Confirms;

namespace {

constexpr auto const* k_consumer_list = "/api/consumers?columns=queue,channel_details,ack_required";

/// A broker with one classic queue, of whose three messages `held` are unacknowledged.
struct OneQueueBroker {
    explicit OneQueueBroker(int held)
    {
        network.http.answer("/api/whoami", 200, R"({"name":"guest","tags":["administrator"]})");
        network.http.answer("/api/overview?disable_stats=true", 200, R"({"rabbitmq_version":"4.2.0","node":"r@a"})");
        network.http.answer(
            "/api/queues?disable_stats=true&enable_queue_totals=true", 200,
            fmt::format(
                R"([{{"vhost":"/","name":"q","type":"classic","node":"r@a","messages":3,"messages_unacknowledged":{}}}])",
                held));
        network.http.answer(k_consumer_list, 200, "[]");
    }

    safety::QueueUse use(safety::Disturbance disturbance = safety::Disturbance::drain)
    {
        safety::UseReader reader(context, {}, {{.nodes = {"r@a"}, .disturbance = disturbance}});
        return reader.read({}).at({"/", "q"});
    }

    test::FakeNetwork network;
    test::FakeContext context{{{.host = "127.0.0.1", .port = 1, .management_port = 2, .name = {}}}, network};
};

Confirms confirms_with(http::Result const& channels, std::string const& of_vhost = "{}")
{
    return safety::confirms_in("/", [&](std::string const& path) {
        return path.contains("/channels")
                   ? channels
                   : http::Response{.status = 200, .body = fmt::format(R"({{"message_stats":{}}})", of_vhost)};
    });
}

http::Result channel_list(std::string const& items)
{
    return http::Response{.status = 200, .body = "[" + items + "]"};
}

/// A counter that began at 0, by its last two samples.
struct Count {
    int before = 0;
    int now = 0;
};

std::string counters(Count published, Count confirmed)
{
    auto const counter = [](char const* name, Count count) {
        return fmt::format(R"("{0}":{1},"{0}_details":{{"rate":0,"samples":[{{"timestamp":60000,"sample":{1}}},)"
                           R"({{"timestamp":55000,"sample":{2}}},{{"timestamp":50000,"sample":0}}]}})",
                           name, count.now, count.before);
    };
    return fmt::format("{{{},{}}}", counter("publish", published), counter("confirm", confirmed));
}

std::string channel_without_confirms(Count published)
{
    return fmt::format(R"({{"confirm":false,"message_stats":{}}})", counters(published, {}));
}

} // namespace

TEST_CASE("a queue has no consumer only if none is listed and no message is held", "[safety]")
{
    auto const unused = OneQueueBroker(0).use();
    REQUIRE(unused.consumers.has_value());
    CHECK(unused.consumers.known().empty());

    OneQueueBroker broker(2);
    CHECK_FALSE(broker.use().consumers.has_value());
    broker.network.http.answer(k_consumer_list, 200,
                               R"([{"queue":{"vhost":"/","name":"q"},"ack_required":true,)"
                               R"("channel_details":{"connection_name":"c","node":"r@b"}}])");
    auto const used = broker.use();
    REQUIRE(used.consumers.known().size() == 1);
    CHECK(used.consumers.known().front().node == "r@b");
}

TEST_CASE("without statistics, consumers and persistence are not known", "[safety]")
{
    OneQueueBroker broker(0);
    broker.network.http.answer(k_consumer_list, 400, R"({"error":"bad_request","reason":"Stats are disabled"})");
    auto const use = broker.use();
    CHECK(use.messages == 3U);
    CHECK_FALSE(use.consumers.has_value());
    CHECK_FALSE(use.transient.has_value());
    CHECK_FALSE(use.has_statistics);
}

TEST_CASE("publishers count as confirming only when each of them is seen to", "[safety]")
{
    std::string const confirming = R"({"confirm":true,"message_stats":{"publish":4}})";
    CHECK(confirms_with(channel_list(confirming + R"(,{"confirm":false})")) == Confirms::all);
    CHECK(confirms_with(channel_list(confirming + R"(,{"confirm":false,"message_stats":{"publish":1}})")) ==
          Confirms::not_all);
    CHECK(confirms_with(channel_list(confirming + "," + channel_without_confirms({1, 1}))) == Confirms::not_all);
    CHECK(confirms_with(http::Response{.status = 500, .body = "{}"}, counters({9, 9}, {9, 9})) == Confirms::not_all);

    CHECK(confirms_with(channel_list(""), counters({9, 9}, {9, 9})) == Confirms::all); // they have left
    CHECK(confirms_with(channel_list(""), counters({9, 9}, {8, 8})) == Confirms::not_all);
}

TEST_CASE("the confirms of the latest sample may be in the next one", "[safety]")
{
    auto const beginner = channel_without_confirms({0, 1});
    CHECK(confirms_with(channel_list(beginner)) == Confirms::pending);
    CHECK(confirms_with(channel_list(channel_without_confirms({1, 9}) + "," + beginner)) == Confirms::not_all);

    CHECK(confirms_with(channel_list(""), counters({40, 106}, {40, 105})) == Confirms::pending);
    CHECK(confirms_with(channel_list(""), counters({40, 106}, {0, 0})) == Confirms::not_all);
    CHECK(confirms_with(channel_list("")) == Confirms::pending); // the queue's counters came first
}

TEST_CASE("a kill waits for the confirms of a publisher that has just begun", "[safety]")
{
    OneQueueBroker broker(0);
    broker.network.http.answer(
        "/api/queues?columns=vhost,name,messages,messages_persistent,message_stats.redeliver,message_stats.publish,"
        "message_stats.publish_details,message_stats.deliver_get,message_stats.deliver_get_details,messages_details"
        "&msg_rates_age=60&msg_rates_incr=5&lengths_age=10&lengths_incr=5",
        200, fmt::format(R"([{{"vhost":"/","name":"q","message_stats":{}}}])", counters({3, 3}, {})));
    bool const has_just_begun = GENERATE(false, true);
    broker.network.http.answer("GET",
                               "/api/vhosts/%2F/channels?columns=confirm,transactional,message_stats.publish,"
                               "message_stats.publish_details,message_stats.confirm&msg_rates_age=10&msg_rates_incr=5",
                               channel_list(channel_without_confirms({has_just_begun ? 0 : 1, 1})));
    auto const use = broker.use(safety::Disturbance::kill);
    CHECK(use.received_unconfirmed);
    CHECK(use.awaits_counters == has_just_begun);
}

TEST_CASE("queues that cannot be checked before a node stops are a loss, except in a recovery", "[safety]")
{
    using maintenance::UncheckedQueues;
    OneQueueBroker broker(0);
    broker.network.http.answer("/api/overview?disable_stats=true", 500, "{}");
    procedure::Step step;
    step.commands.push_back({.node = "r@a", .what = runner::Act::stop});
    CHECK_THAT(maintenance::StepCosts(broker.context, UncheckedQueues::are_a_loss).of(step),
               Catch::Contains("could not be checked"));
    CHECK(maintenance::StepCosts(broker.context, UncheckedQueues::are_a_warning).of(step).empty());
}
