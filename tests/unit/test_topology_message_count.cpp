#include "setup/counts.hpp"
#include "support/catch.hpp"
#include "support/fake_management.hpp"
#include "topology/message_count.hpp"

using namespace rmqha;

namespace {

constexpr char const* k_one = "/api/queues/%2F/q?disable_stats=true&enable_queue_totals=true";
constexpr char const* k_all = "/api/queues/%2F?disable_stats=true&enable_queue_totals=true"
                              "&columns=name,type,messages,messages_ready,messages_unacknowledged";
constexpr char const* k_listed = R"([{"name":"other","type":"classic","messages":100,"messages_ready":100},
                                     {"name":"q","type":"classic","messages":7,"messages_ready":5}])";

setup::MessageCount count_in(test::FakeManagement& broker, setup::Kind kind = setup::Kind::queue)
{
    setup::Channels channels(broker.context);
    return setup::count_messages(broker.api, channels, {.kind = kind, .vhost = "/", .names = {"q"}});
}

amqp::QueueState declared(std::uint32_t messages, std::uint32_t consumers = 0)
{
    return {.name = "q", .messages = messages, .consumers = consumers};
}

} // namespace

TEST_CASE("a queue is counted from the list where the broker has no totals for a single queue", "[topology]")
{
    test::FakeManagement broker;
    broker.transport.answer(k_one, 200, R"({"name":"q","type":"classic"})");
    CHECK_FALSE(count_in(broker).number);
    broker.transport.answer(k_all, 200, k_listed);
    CHECK(count_in(broker).number == 7U);
    CHECK(count_in(broker).exact);
    broker.transport.answer(k_one, 200, R"({"name":"q","type":"classic","messages":3,"messages_ready":3})");
    CHECK(count_in(broker).number == 3U);
    CHECK(count_in(broker, setup::Kind::vhost).number == 107U);
}

TEST_CASE("what does not exist has no messages; what is hidden or fails has an unknown number", "[topology]")
{
    test::FakeManagement broker;
    auto const kind = GENERATE(setup::Kind::queue, setup::Kind::vhost);
    auto const* const path = kind == setup::Kind::queue ? k_one : k_all;
    CHECK(count_in(broker, kind).number == 0U);
    broker.transport.answer(path, 404, R"({"error":"not_found","reason":"Not Found"})");
    CHECK_FALSE(count_in(broker, kind).number);
    broker.transport.answer(path, 500, "");
    CHECK_FALSE(count_in(broker, kind).number);
}

TEST_CASE("of a quorum queue's last tick and a declare, the larger count is taken", "[topology]")
{
    topology::Depth const idle{.ready = 5, .unacknowledged = 0, .total = 5, .type = "quorum"};
    CHECK(count_messages(idle, declared(9)).total == 9U);
    CHECK(count_messages(idle, declared(9)).exact);
    CHECK(count_messages(idle, declared(2)).total == 5U);
    CHECK_FALSE(count_messages(idle, declared(2)).exact);
    CHECK_FALSE(count_messages(idle, declared(5, 1)).exact);
    CHECK_FALSE(count_messages(idle, std::nullopt).exact);

    auto const busy =
        count_messages(topology::Depth{.ready = 5, .unacknowledged = 2, .total = 8, .type = "quorum"}, declared(6));
    CHECK(busy.ready == 6U);
    CHECK(busy.held == 3U);
    CHECK(busy.total == 9U);
    CHECK_FALSE(busy.exact);
}

TEST_CASE("a quorum queue that has reported nothing is not taken for empty", "[topology]")
{
    topology::Depth const silent{.ready = {}, .unacknowledged = {}, .type = "quorum"};
    CHECK_FALSE(count_messages(silent, declared(0)).total);
    CHECK(count_messages(silent, declared(4)).total == 4U);
    CHECK_FALSE(count_messages(silent, declared(4)).exact);
}
