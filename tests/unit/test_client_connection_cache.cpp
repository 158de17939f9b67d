#include "client/connection_cache.hpp"
#include "support/catch.hpp"
#include "support/fake_channel.hpp"

using namespace rmqha;

TEST_CASE("a connection is used again with a clean channel, unless it has something to end with it", "[client]")
{
    auto const broker = std::make_shared<test::FakeBroker>();
    base::Stop const stop;
    client::ConnectionCache cache(std::chrono::hours(1));
    test::FakeChannel* newest = nullptr;
    client::Dial const dial = [&](config::Node const& node, base::TimePoint /*deadline*/, base::Stop const& its_stop) {
        auto channel = std::make_unique<test::FakeChannel>(broker, its_stop);
        newest = channel.get();
        return client::Attempt{.node = node, .channel = std::move(channel)};
    };
    auto const use = [&](std::string const& login, std::function<void(amqp::Channel&)> const& work) {
        auto const channel = cache.reusing(dial, login)({.host = "a"}, base::k_never, stop).channel;
        work(*channel);
        channel->close(base::k_never);
        return broker->connections;
    };
    auto const nothing = [](amqp::Channel& /*channel*/) {};
    CHECK(use("ops", [](auto& channel) { channel.declare_queue({.name = "q"}, base::k_never); }) == 1);
    CHECK(use("ops", [](auto& channel) { channel.set_prefetch(5, base::k_never); }) == 1);
    CHECK(broker->calls == std::vector<std::string>{"declare q", "prefetch 5", "reopen"});
    CHECK(use("ops", [](auto& channel) { channel.declare_queue({.name = "", .exclusive = true}, base::k_never); }) ==
          1);
    CHECK(use("ops", nothing) == 2);
    newest->lose(amqp::Failure(amqp::FailureKind::lost, "reset"));
    CHECK(use("ops", nothing) == 3);
    CHECK(use("app", nothing) == 4);
}
