#include "maintenance/step_costs.hpp"
#include "safety/confirms.hpp"
#include "safety/use_reader.hpp"
#include "support/catch.hpp"
#include "support/fake_context.hpp"
#include "support/fake_network.hpp"

#include <fmt/format.h>

using namespace rmqha;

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
            fmt::format(R"([{{"vhost":"/","name":"q","node":"r@a","messages":3,"messages_unacknowledged":{}}}])",
                        held));
        network.http.answer(k_consumer_list, 200, "[]");
    }

    safety::QueueUse use()
    {
        safety::UseReader reader(context, {}, {{.nodes = {"r@a"}, .disturbance = safety::Disturbance::drain}});
        return reader.read({}).at({"/", "q"});
    }

    test::FakeNetwork network;
    test::FakeContext context{{{.host = "127.0.0.1", .port = 1, .management_port = 2, .name = {}}}, network};
};

bool confirms_with(http::Result const& channels, std::string const& counters = "{}")
{
    return safety::all_publishers_confirm("/", [&](std::string const& path) {
        return path.find("/channels") != std::string::npos
                   ? channels
                   : http::Response{.status = 200, .body = fmt::format(R"({{"message_stats":{}}})", counters)};
    });
}

http::Result channel_list(std::string const& items)
{
    return http::Response{.status = 200, .body = "[" + items + "]"};
}

/// The counters of a vhost, which have grown by these numbers.
std::string growth(int published, int confirmed)
{
    auto const counter = [](char const* name, int total) {
        return fmt::format(R"("{0}":{1},"{0}_details":{{"rate":0,"samples":[{{"timestamp":60000,"sample":{1}}},)"
                           R"({{"timestamp":55000,"sample":1}}]}})",
                           name, total + 1);
    };
    return fmt::format("{{{},{}}}", counter("publish", published), counter("confirm", confirmed));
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
    CHECK(confirms_with(channel_list(confirming + R"(,{"confirm":false})")));
    CHECK_FALSE(confirms_with(channel_list(confirming + R"(,{"confirm":false,"message_stats":{"publish":1}})")));
    CHECK_FALSE(confirms_with(http::Response{.status = 500, .body = "{}"}, growth(9, 9)));

    CHECK(confirms_with(channel_list(""), growth(9, 9))); // they have left
    CHECK_FALSE(confirms_with(channel_list(""), growth(9, 8)));
    CHECK_FALSE(confirms_with(channel_list("")));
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
