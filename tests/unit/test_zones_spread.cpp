#include "queues/move_guard.hpp"
#include "queues/zone_leaders.hpp"
#include "support/error_of.hpp"
#include "support/fake_context.hpp"
#include "support/zone_samples.hpp"

using namespace rmqha;

namespace {

queues::RepairWorld zoned(safety::StopFacts const& facts = test::zone_facts())
{
    return {.running = facts.snapshot.running,
            .members = facts.snapshot.running,
            .zones = zones::layout_of(facts.snapshot)};
}

/// "+c1-a2", and "!a" for a zone on which the queue still depends.
std::string plan_text(health::Queue const& queue, queues::RepairWorld const& world = zoned())
{
    auto const repair = queues::repair_of(queue, world);
    std::string text;
    for (auto const& step : repair.steps) {
        text += (step.kind == queues::RepairStep::Kind::add ? "+" : "-") + step.node;
    }
    for (auto const& zone : repair.critical_zones) {
        text += "!" + zone;
    }
    return text;
}

} // namespace

TEST_CASE("members go to the emptiest zone, and one is added before a follower is removed", "[zones]")
{
    CHECK(plan_text(test::queue_on({"a1"})) == "+b1+c1");
    CHECK(plan_text(test::queue_on({"a1", "a2", "b1"})) == "+c1-a2");
    CHECK(plan_text(test::queue_on({"a2", "a1"})) == "+b1+c1-a1");
    CHECK(plan_text(test::queue_on({"a1", "b1", "c1"})).empty());
    CHECK(plan_text(test::queue_on({"a1", "a2", "b1", "b2", "c1"})).empty());
    auto world = zoned();
    world.load["b1"] = 1;
    CHECK(plan_text(test::queue_on({"a1"}), world) == "+b2+c1");
    CHECK(plan_text(test::queue_on({"a1", "a2", "a3"}), zoned(test::zone_facts({"a1", "a2", "a3", "b1", "b2"}))) ==
          "+b1-a2!a");
}

TEST_CASE("an interrupted move is finished, but a queue keeps the size that it was declared with", "[zones]")
{
    auto queue = test::queue_on({"a1", "a2", "b1", "c1"});
    CHECK(plan_text(queue) == "-a2");
    queue.group_size = 4;
    CHECK(plan_text(queue) == "!a");
}

TEST_CASE("no member moves while one is down, to a node in maintenance, or with an unknown zone", "[zones]")
{
    auto const queue = test::queue_on({"a1", "a2", "b1"});
    auto world = zoned();
    world.running.erase("b1");
    CHECK(plan_text(queue, world) == "!a");
    world = zoned();
    world.reports_raft = false;
    CHECK(plan_text(queue, world) == "!a");
    world = zoned();
    world.drained = {"c1"};
    CHECK(plan_text(queue, world) == "!a");
    world = zoned();
    world.zones.unknown["x"] = "no tag";
    CHECK(plan_text(queue, world).empty());
}

TEST_CASE("a move goes on only when exactly the expected members have caught up", "[zones]")
{
    test::FakeContext context({});
    queues::ExpectedMembers const expected{.subject = "q", .members = {"a1", "b1"}, .deadline = base::k_never};
    std::int64_t position = 0;
    queues::await_members_in_sync(context, expected, [&] {
        return queues::MemberProgress{200, {{"a1", 200}, {"b1", ++position}}};
    });
    CHECK(position == 200);
    auto const refusal = [&](queues::MemberProgress const& progress) -> std::string {
        return test::error_of([&] { queues::await_members_in_sync(context, expected, [&] { return progress; }); })
            .what();
    };
    CHECK_THAT(refusal({}), Catch::Contains("not reported"));
    CHECK_THAT(refusal({9, {{"a1", 9}, {"c1", 9}}}), Catch::Contains("have changed"));
    CHECK_THAT(refusal(queues::progress_of(std::vector<queues::StreamReplica>{{"a1", true, 9}, {"b1", false, 8}})),
               Catch::Contains("b1 has not caught up"));
    CHECK_THAT(refusal(queues::progress_of(std::vector<management::RaftMember>{
                   {"a1", "leader", "voter", 9U, 9U}, {"b1", "follower", "promotable", 9U, 9U}})),
               Catch::Contains("b1 has not caught up"));
}

TEST_CASE("leaders leave a zone that has more than its share, for online members only", "[zones]")
{
    auto const world = zoned();
    auto const first = test::queue_on({"a1"});
    auto second = test::queue_on({"a2", "a1", "b1"});
    auto const leaders = queues::leaders_of({&first, &second}, world.running);
    CHECK(leaders.moves() == 0);
    CHECK(zone_skew(leaders, world.zones) == 1);
    CHECK(zone_skew(balanced_over_zones(leaders, world.zones), world.zones) == 0);
    auto const transfers = queues::zone_transfers({&first, &second}, leaders, world.zones);
    REQUIRE(transfers.size() == 1);
    CHECK(transfers[0].to == "b1");
    CHECK(queues::zone_transfers({&first, &second}, leaders, {}).empty());
    second.online->pop_back();
    CHECK(queues::zone_transfers({&first, &second}, leaders, world.zones).empty());
}
