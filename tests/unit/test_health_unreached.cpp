#include "health/unreached.hpp"
#include "support/catch.hpp"
#include "support/health_samples.hpp"

using namespace rmqha;
using Outcome = health::Asked::Outcome;

TEST_CASE("why a user is refused is told of the way in that refused it, of nodes that were asked")
{
    auto snapshot = test::healthy_snapshot();
    test::take_down(snapshot, 1);
    auto& asked = snapshot.nodes[0];
    asked.amqp = {Outcome::refused, "connection refused", {}};
    asked.management = {Outcome::denied, "wrong user or password", {}};
    asked.metrics = test::answered_in({}); // it asks for no password, and tells of the others
    for (auto* member : {&snapshot.nodes[1], &snapshot.nodes[2]}) {
        member->address.clear();
        member->amqp = member->management = member->metrics = {};
    }
    auto const why = health::why_not_reached(snapshot);
    REQUIRE(why);
    CHECK(why->code() == base::ExitCode::denied);
    CHECK(why->what() == std::string("access denied on all nodes: wrong user or password (h1:5672)"));
}

TEST_CASE("why no node is reached comes before their addresses, each reason once")
{
    auto snapshot = test::healthy_snapshot();
    for (int number = 1; number <= 3; ++number) {
        test::take_down(snapshot, number);
    }
    snapshot.nodes[1].amqp = {Outcome::silent, "no answer within 5s", {}};
    auto const why = health::why_not_reached(snapshot);
    REQUIRE(why);
    CHECK(why->what() ==
          std::string("cannot reach any of 3 nodes: refused (h1:5672, h3:5672); no answer within 5s (h2:5672)"));
}

TEST_CASE("what to do about nodes that are not reached is said as the first knows it")
{
    auto snapshot = test::healthy_snapshot();
    for (int number = 1; number <= 3; ++number) {
        test::take_down(snapshot, number);
    }
    CHECK_THAT(health::why_not_reached(snapshot)->hint().text(), Catch::Contains("--node"));
    snapshot.nodes[1].amqp.hint = "Renew the certificate on the node.";
    CHECK(health::why_not_reached(snapshot)->hint() == "Renew the certificate on the node.");
}

TEST_CASE("what all nodes have in common gives the exit code, as where one is asked")
{
    auto snapshot = test::healthy_snapshot();
    for (int number = 1; number <= 3; ++number) {
        test::take_down(snapshot, number);
    }
    auto const code = [&] { return health::why_not_reached(snapshot)->code(); };
    CHECK(code() == base::ExitCode::unavailable);
    for (auto& node : snapshot.nodes) {
        node.amqp = {.outcome = Outcome::failed, .reason = "not trusted", .code = base::ExitCode::protocol};
    }
    CHECK(code() == base::ExitCode::protocol);
    snapshot.nodes[1].amqp.code = base::ExitCode::no_host;
    CHECK(code() == base::ExitCode::unavailable);
    for (auto& node : snapshot.nodes) {
        node.amqp.outcome = Outcome::silent;
    }
    CHECK(code() == base::ExitCode::timeout);
}
