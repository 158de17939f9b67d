#include "base/stop.hpp"
#include "http/cache.hpp"
#include "support/catch.hpp"
#include "support/fake_transport.hpp"
#include "support/manual_clock.hpp"

using namespace rmqha;

TEST_CASE("a shared answer is asked for again when it is old, forgotten, or its node fails", "[http]")
{
    test::ManualClock clock;
    base::Stop const stop;
    auto owned = std::make_unique<test::FakeTransport>();
    auto& broker = *owned;
    broker.answer("/api/policies", 200, "[]");
    broker.answer("/api/queues", 200, "[]");
    broker.fault("/api/nodes", http::FaultKind::refused, "refused");
    http::Cache cache({.make_transport = [&] { return std::move(owned); },
                       .keeps = [](std::string_view url) { return url.ends_with("policies"); },
                       .clock = clock});
    auto const is_sent = [&](std::string const& path) {
        auto const before = broker.asked().size();
        cache.make_transport()->perform({{.url = "http://a:1" + path}}, base::k_never, stop);
        return broker.asked().size() > before;
    };
    CHECK(is_sent("/api/policies"));
    CHECK(is_sent("/api/queues"));
    CHECK(is_sent("/api/queues"));
    CHECK_FALSE(is_sent("/api/policies"));
    cache.forget("/api/policies");
    CHECK(is_sent("/api/policies"));
    clock.advance(std::chrono::seconds(5));
    CHECK(is_sent("/api/policies"));
    CHECK(is_sent("/api/nodes"));
    CHECK(is_sent("/api/policies"));
}
