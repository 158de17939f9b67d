#include "drill/verdict.hpp"

#include "support/catch.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using drill::broken_limits;

namespace {

drill::RoundResult round()
{
    drill::RoundResult round{.fault = drill::FaultKind::kill, .node = "rabbit@a", .went_on = true};
    round.publishers = {{.home = "a:5672"}, {.home = "b:5672"}};
    round.outages = {{.downtime = 300ms}, {.downtime = 100ms}};
    round.account = {.confirmed = 100, .distinct = 100, .publishers = {{}, {}}};
    return round;
}

} // namespace

TEST_CASE("a drill that lost nothing passes", "[drill]")
{
    CHECK(broken_limits({round(), round()}, {}).empty());
}

TEST_CASE("losses of all rounds count together", "[drill]")
{
    auto one = round();
    one.account.lost = 3;
    auto const broken = broken_limits({one, one}, {.lost = 5});
    REQUIRE(broken.size() == 1);
    CHECK(broken.front() == "6 of 200 messages were lost, at most 5 allowed");
    CHECK(broken_limits({one}, {.lost = 3}).empty());
}

TEST_CASE("the longest downtime counts, of any publisher", "[drill]")
{
    CHECK(broken_limits({round()}, {.downtime = 300ms}).empty());
    auto const broken = broken_limits({round()}, {.downtime = 299ms});
    REQUIRE(broken.size() == 1);
    CHECK_THAT(broken.front(), Contains("300ms") && Contains("299ms"));
}

TEST_CASE("duplicates are copies and what was delivered again; they count only where limited", "[drill]")
{
    auto one = round();
    one.account.copies = 2;
    one.account.redelivered = 3;
    CHECK(drill::duplicates_of(one.account) == 5);
    CHECK(broken_limits({one}, {}).empty());
    CHECK(broken_limits({one}, {.duplicates = 5}).empty());
    CHECK(broken_limits({one}, {.duplicates = 4}).size() == 1);
}

TEST_CASE("a publisher that could not go on fails the drill", "[drill]")
{
    auto one = round();
    one.publishers.back().error = "queue is gone";
    auto const broken = broken_limits({one}, {});
    REQUIRE(broken.size() == 1);
    CHECK(broken.front() == "the publisher at b:5672 ended early: queue is gone");
}

TEST_CASE("totals count rounds in which somebody stood still until the mending", "[drill]")
{
    auto stuck = round();
    stuck.went_on = false;
    stuck.account.publishers = {{.reordered = 1}, {.reordered = 2}};
    stuck.leader_moved = 700ms;
    stuck.publishers.front().ledger.returned = 4;
    auto const totals = drill::totals_of({round(), stuck});
    CHECK(totals.stuck == 1);
    CHECK(totals.reordered == 3);
    CHECK(totals.failed == 4);
    CHECK(totals.confirmed == 200);
    CHECK(totals.downtime == 300ms);
    CHECK(totals.leader_moved == 700ms);
}

TEST_CASE("only what the queue was seen not to hold is lost, and the rest keeps a drill from passing", "[drill]")
{
    auto one = round();
    one.account.lost = 30;
    one.account.publishers = {{.lost = 10}, {.lost = 20}};
    auto const closed = [&](bench::QueueContents const& queue) {
        auto counted = one;
        drill::apply_closing_count(counted.account, queue);
        CHECK(counted.account.publishers[0].lost + counted.account.publishers[1].lost == counted.account.lost);
        return std::vector{counted};
    };
    CHECK(drill::totals_of(closed({.ready = 0, .total = 0})).lost == 30);
    CHECK(drill::doubt_of(closed({.ready = 0, .total = 0}), {}).empty());
    CHECK(drill::totals_of(closed({.ready = 5, .total = 12})).lost == 18);
    for (auto const& rounds : {closed({.ready = 0, .total = 30}), closed({.ready = 0})}) {
        CHECK(broken_limits(rounds, {}).empty());
        CHECK_THAT(drill::doubt_of(rounds, {}), Contains("30 messages"));
        CHECK(drill::doubt_of(rounds, {.lost = 30}).empty());
    }
}

TEST_CASE("an election takes no longer than the shortest wait for a confirm", "[drill]")
{
    CHECK(drill::election_time(12s, round().outages) == 100ms);
    CHECK(drill::election_time(80ms, round().outages) == 80ms);
}
