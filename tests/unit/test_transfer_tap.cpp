#include "support/catch.hpp"
#include "transfer/exchange_tap.hpp"

using namespace rmqha;
using Catch::Contains;

namespace {

using TapKeys = std::vector<std::string>;

/// For an exchange "x" that binds a queue with each of `bound`.
transfer::TapPlan tap_on(topology::Exchange exchange, TapKeys const& bound, TapKeys const& keys = {})
{
    exchange.name = "x";
    topology::Topology state{.version = "4.2.5", .vhost = "/", .exchanges = {std::move(exchange)}};
    for (auto const& key : bound) {
        state.bindings.push_back({"x", {topology::Kind::queue, key.starts_with("tap") ? "rmqha.tap.1" : "q"}, key});
    }
    return transfer::plan_tap(topology::Model(std::move(state)), "x", keys);
}

TapKeys keys_in(transfer::TapPlan const& plan)
{
    TapKeys keys;
    std::ranges::transform(plan.bindings, std::back_inserter(keys), &amqp::BindingSpec::routing_key);
    return keys;
}

} // namespace

TEST_CASE("a tap takes all of a topic exchange, and the bound keys of a direct one", "[transfer]")
{
    CHECK(keys_in(tap_on({.type = "topic"}, {"a.*"})) == TapKeys{"#"});
    CHECK(keys_in(tap_on({.type = "topic"}, {"a.*"}, {"b", "c"})) == TapKeys{"b", "c"});
    auto const direct = tap_on({}, {"a", "b", "a", "tap of another"});
    CHECK(keys_in(direct) == TapKeys{"a", "b"});
    CHECK_THAT(direct.warning, Contains("present bindings"));
    CHECK(keys_in(tap_on({.type = "x-delayed-message", .arguments = {{"x-delayed-type", R"("topic")"}}}, {})) ==
          TapKeys{"#"});
}

TEST_CASE("a tap warns only if it makes messages routable", "[transfer]")
{
    CHECK_THAT(tap_on({.type = "topic"}, {"a.*"}).warning, Contains("not returned"));
    CHECK_THAT(tap_on({.type = "topic"}, {"a.*"}, {"a.#"}).warning, Contains("not returned"));
    CHECK_THAT(tap_on({.type = "fanout"}, {}).warning, Contains("not returned"));
    CHECK(tap_on({.type = "topic"}, {"a.*"}, {"a.b"}).warning.empty());
    CHECK(tap_on({.type = "topic"}, {"#"}).warning.empty());
    CHECK(tap_on({.type = "fanout"}, {""}).warning.empty());
}

TEST_CASE("a tap asks before it takes from an alternate exchange, or lets an exchange be deleted", "[transfer]")
{
    topology::Exchange const exchange{.type = "topic", .arguments = {{"alternate-exchange", R"("rest")"}}};
    CHECK(keys_in(tap_on(exchange, {"a.*"})) == TapKeys{"a.*"});
    CHECK_THAT(tap_on(exchange, {"a.*"}, {"b"}).risk, Contains(R"(alternate exchange "rest")"));
    CHECK_THAT(tap_on(exchange, {}).risk, Contains(R"(alternate exchange "rest")"));
    CHECK_THAT(tap_on({.type = "topic", .auto_delete = true}, {}).risk, Contains("auto-delete"));
    CHECK(tap_on({.type = "topic", .auto_delete = true}, {"a"}).risk.empty());
}

TEST_CASE("a tap is refused where it would get nothing, or more than copies", "[transfer]")
{
    topology::Model const empty(topology::Topology{});
    CHECK_THROWS_WITH(transfer::plan_tap(empty, "amq.default", {}), Contains("default exchange"));
    CHECK_THROWS_WITH(transfer::plan_tap(empty, "x", {}), Contains("no such exchange"));
    CHECK_THROWS_WITH(tap_on({.type = "x-consistent-hash"}, {"1"}), Contains("a share"));
    CHECK_THROWS_WITH(tap_on({.type = "fanout"}, {}, {"k"}), Contains("ignores keys"));
    CHECK_THROWS_WITH(tap_on({}, {}), Contains("without bindings"));
}
