#include "amqp/property_list.hpp"
#include "support/catch.hpp"
#include "support/fake_cluster.hpp"
#include "transfer/check.hpp"

#include <algorithm>

using namespace rmqha;
using namespace std::chrono_literals;
using test::FakeChannel;
using test::FakeCluster;

namespace {

/// Moves from "old" of one fake cluster to "new" of another.
struct Moving {
    FakeCluster source;
    FakeCluster target;
    transfer::PumpOptions options{
        .source = {.queue = "old", .idle_timeout = 1ms, .return_time = 0ms, .retry_delay = 1ms},
        .target = {.nack_timeout = 0ms, .retry_delay = 1ms},
        .passage = {.forward = [](amqp::Delivery& delivery, messaging::Message& into) {
            into.routing_key = "new";
            into.encoded_properties = delivery.encoded_properties;
            return std::string();
        }}};
    transfer::Tally tally;

    static void deliver(FakeChannel& channel, std::uint64_t last)
    {
        for (std::uint64_t i = 1; i <= last; ++i) {
            channel.deliver(i, std::to_string(i));
        }
    }
    void run()
    {
        transfer::Pump pump({source.connector(), source.stop}, {target.connector(), target.stop}, options, {});
        try {
            pump.run();
        } catch (...) {
            tally = pump.tally();
            throw;
        }
        tally = pump.tally();
    }
};

} // namespace

TEST_CASE("the pump moves all messages, in their order, and ends when the source is empty")
{
    Moving moving;
    moving.source.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what.starts_with("consume")) {
            Moving::deliver(channel, 500);
        }
    };
    moving.run();
    auto const bodies = moving.target.broker->bodies();
    REQUIRE(bodies.size() == 500);
    CHECK(std::ranges::is_sorted(bodies, {}, [](std::string const& body) { return std::stoi(body); }));
    CHECK(moving.source.broker->acknowledged.back().tag == 500);
    CHECK(moving.tally.done == 500);
    CHECK(moving.tally.repeated == 0);
}

TEST_CASE("what the target returns stays in the source")
{
    Moving moving;
    moving.source.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what.starts_with("consume")) {
            Moving::deliver(channel, 3);
        }
    };
    moving.target.broker->on_publish = [](FakeChannel& channel, test::Sent const& message) {
        channel.give_back(message);
        channel.confirm(message.tag);
    };
    moving.run();
    CHECK(moving.source.broker->acknowledged.empty());
    CHECK(moving.tally.done == 0);
    CHECK(moving.tally.failed >= 1);
}

TEST_CASE("a target that cannot be reached ends the pump with its error, and no message is acknowledged")
{
    Moving moving;
    moving.source.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what.starts_with("consume")) {
            Moving::deliver(channel, 3);
        }
    };
    moving.options.source.idle_timeout.reset();
    moving.target.on_dial = [](config::Node const&) {
        return amqp::Failure(amqp::FailureKind::refused, "connection refused");
    };
    CHECK_THROWS_WITH(moving.run(), Catch::Contains("cannot reach any of 2 nodes"));
    CHECK(moving.source.broker->acknowledged.empty());
    CHECK(moving.tally.repeated == 0);
}

TEST_CASE("of the messages that were published, those are counted that the target does not hold")
{
    FakeCluster target;
    target.broker->on_call = [](FakeChannel& channel, std::string const& what) {
        if (what.starts_with("consume")) {
            channel.deliver(1, "a", true, {{"x-delivery-count", {std::int64_t{1}}}});
            channel.deliver(2, "stranger");
            channel.deliver(3, "b");
        }
    };
    auto const expected = [](std::vector<std::string> const& bodies) {
        std::vector<std::uint64_t> fingerprints(bodies.size());
        std::ranges::transform(bodies, fingerprints.begin(), [](std::string const& body) {
            return transfer::fingerprint("", amqp::encoded({}), body);
        });
        return fingerprints;
    };
    auto const missing = [&](std::vector<std::string> const& bodies) {
        return transfer::check_queue({target.connector(), target.stop},
                                     {.queue = "new", .idle_timeout = 1ms, .return_time = 0ms, .retry_delay = 1ms},
                                     expected(bodies))
            .missing;
    };
    CHECK(missing({"a", "b"}) == 0);
    CHECK(missing({"a", "a", "c"}) == 2);
    CHECK(target.broker->acknowledged.empty());
}

TEST_CASE("the check of a queue that has publishers ends when all messages are found")
{
    constexpr std::uint64_t k_published = 1000;
    FakeCluster target;
    std::uint64_t tag = 0;
    target.broker->on_idle = [&](FakeChannel& channel) {
        if (++tag <= k_published) {
            channel.deliver(tag, tag == 3 ? "a" : "stranger");
        }
    };
    auto const checked = transfer::check_queue({target.connector(), target.stop},
                                               {.queue = "new", .idle_timeout = 1s, .return_time = 0ms},
                                               {transfer::fingerprint("", amqp::encoded({}), "a")});
    CHECK(checked.missing == 0);
    CHECK(checked.read < k_published);
}
