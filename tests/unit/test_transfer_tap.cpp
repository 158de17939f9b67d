#include "support/catch.hpp"
#include "transfer/exchange_tap.hpp"

using namespace rmqha;
using Catch::Contains;

namespace {

using TapKeys = std::vector<std::string>;

/// For an exchange "x" that binds a queue with each of `bound`.
transfer::TapPlan tap_on(topology::Exchange exchange, TapKeys const& bound, TapKeys const& keys = {},
                         std::set<std::string> const& accepted = {})
{
    exchange.name = "x";
    topology::Topology state{.version = "4.2.5", .vhost = "/", .exchanges = {std::move(exchange)}};
    for (auto const& key : bound) {
        state.bindings.push_back({"x", {topology::Kind::queue, key.starts_with("tap") ? "rmqha.tap.1" : "q"}, key});
    }
    return transfer::plan_tap(topology::Model(std::move(state)),
                              {"x", keys, accepted.contains(transfer::k_unroutable_key)});
}

TapKeys keys_in(transfer::TapPlan const& plan)
{
    TapKeys keys;
    std::ranges::transform(plan.bindings, std::back_inserter(keys), &amqp::BindingSpec::routing_key);
    return keys;
}

} // namespace

TEST_CASE("a tap takes the bound keys of an exchange, or all if that is accepted", "[transfer]")
{
    CHECK(keys_in(tap_on({.type = "topic"}, {"a.*"})) == TapKeys{"a.*"});
    CHECK(keys_in(tap_on({.type = "topic"}, {"a.*"}, {}, {transfer::k_unroutable_key})) == TapKeys{"#"});
    auto const narrowed = tap_on({.type = "topic"}, {"a.b", "c"}, {"a.*"});
    CHECK((keys_in(narrowed) == TapKeys{"a.b", "c"} && narrowed.keys == TapKeys{"a.*"} && narrowed.follows));
    CHECK(keys_in(tap_on({.type = "topic"}, {"a.*"}, {"b", "c"})) == TapKeys{"b", "c"});
    auto const direct = tap_on({}, {"a", "b", "a", "tap of another"});
    CHECK(keys_in(direct) == TapKeys{"a", "b"});
    CHECK_THAT(direct.warning, Contains("present bindings"));
    CHECK(keys_in(tap_on({.type = "x-delayed-message", .arguments = {{"x-delayed-type", R"("topic")"}}}, {})) ==
          TapKeys{"#"});
}

TEST_CASE("a tap asks only if it makes messages routable", "[transfer]")
{
    CHECK_THAT(tap_on({.type = "topic"}, {}).risk, Contains("not returned"));
    CHECK_THAT(tap_on({.type = "topic"}, {"a.*"}, {"b"}).risk, Contains("not returned"));
    CHECK_THAT(tap_on({.type = "fanout"}, {}).risk, Contains("not returned"));
    CHECK(tap_on({.type = "topic"}, {"a.*"}).risk.empty());
    CHECK(tap_on({.type = "topic"}, {"a.*"}, {"a.#"}).risk.empty());
    CHECK(tap_on({.type = "topic"}, {"a.*"}, {"a.b"}).risk.empty());
    CHECK(tap_on({.type = "topic"}, {"#"}).risk.empty());
    CHECK(tap_on({.type = "fanout"}, {""}).risk.empty());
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
    CHECK_THROWS_WITH(transfer::plan_tap(empty, {"amq.default"}), Contains("default exchange"));
    CHECK_THROWS_WITH(transfer::plan_tap(empty, {"x"}), Contains("no such exchange"));
    CHECK_THROWS_WITH(tap_on({.type = "x-consistent-hash"}, {"1"}), Contains("a share"));
    CHECK_THROWS_WITH(tap_on({.type = "fanout"}, {}, {"k"}), Contains("ignores keys"));
    CHECK_THROWS_WITH(tap_on({}, {}), Contains("without bindings"));
}
