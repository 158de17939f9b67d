#include "migration/facts.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

http::Result answer(std::string body)
{
    return http::Response{.status = 200, .body = std::move(body)};
}

http::Result refused()
{
    return http::Response{.status = 401, .body = R"({"error":"not_authorised","reason":"Not monitoring"})"};
}

constexpr auto* k_consumers = R"json([{"queue":{"name":"jobs","vhost":"/"},"prefetch_count":5,"exclusive":true,
    "arguments":{"x-cancel-on-ha-failover":true},
    "channel_details":{"name":"10.0.0.5:4493 -> 10.0.0.1:5672 (2)","user":"app"}}])json";
constexpr auto* k_channels = R"json([{"name":"10.0.0.5:4493 -> 10.0.0.1:5672 (2)","global_prefetch_count":50}])json";
constexpr auto* k_connections = R"json([{"name":"10.0.0.5:4493 -> 10.0.0.1:5672","user":"app",
    "client_properties":{"connection_name":"billing"}}])json";

} // namespace

TEST_CASE("consumers are known with the limit of their channel and the name of their connection")
{
    auto const read = migration::read_subscribers(answer(k_consumers), answer(k_channels), answer(k_connections));
    auto const* const all = management::value_of(read);
    REQUIRE(all != nullptr);
    REQUIRE(all->size() == 1);
    auto const& one = all->front();
    CHECK(one.queue == "jobs");
    CHECK(one.user == "app");
    CHECK(one.client == "billing");
    CHECK(one.exclusive);
    CHECK(one.cancels_on_failover);
    CHECK(one.global_prefetch);
    CHECK(one.prefetch == std::uint64_t{5});
}

TEST_CASE("consumers without their channels are not known")
{
    auto const read = migration::read_subscribers(answer(k_consumers), refused(), answer(k_connections));
    CHECK(management::problem_of(read) != nullptr);
}

TEST_CASE("a queue that is down has no count of messages")
{
    auto const read = migration::read_messages(answer(
        R"([{"name":"jobs","state":"running","messages":7},{"name":"gone","state":"down","messages":0},{"name":"mute"}])"));
    CHECK(*management::value_of(read) == std::map<std::string, std::uint64_t>{{"jobs", 7}});
}

TEST_CASE("the default exchange is only known to be unused where the broker counts all publishers")
{
    auto const used = [](char const* exchange, char const* overview, char const* protocol) {
        return migration::read_default_exchange_use(
            answer(exchange), answer(overview), answer(fmt::format(R"([{{"name":"c","protocol":"{}"}}])", protocol)));
    };
    constexpr auto* k_counting = R"({"rates_mode":"basic","disable_stats":false})";
    CHECK(used("{}", k_counting, "AMQP 0-9-1") == 0U);
    CHECK(used(R"({"message_stats":{"publish_in":5,"publish_out":2}})", k_counting, "AMQP 0-9-1") == 2U);
    CHECK_FALSE(used("{}", k_counting, "AMQP 1-0").has_value());
    CHECK_FALSE(used("{}", R"({"rates_mode":"none"})", "AMQP 0-9-1").has_value());
    CHECK_FALSE(used("{}", R"({"rates_mode":"basic","disable_stats":true})", "AMQP 0-9-1").has_value());
}

TEST_CASE("shovels are known with their queues, and not at all when they cannot be listed")
{
    auto const shovels = answer(R"([{"name":"out","value":{"src-queue":"jobs","dest-exchange":"x"}}])");
    auto const links = migration::read_links(shovels, answer(R"([{"name":"old"}])"));
    CHECK(management::value_of(links)->names ==
          std::set<std::string>{R"(federation upstream "old")", R"(shovel "out")"});
    CHECK(management::value_of(links)->shovel_queues.at("jobs") == "out");
    CHECK(management::problem_of(migration::read_links(shovels, refused())) != nullptr);
}
