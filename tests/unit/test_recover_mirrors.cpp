#include "recover/procedure.hpp"
#include "support/catch.hpp"
#include "support/recover_samples.hpp"

using namespace rmqha;

TEST_CASE("a recovery synchronises short queues, waits for busy ones, and names long ones", "[recover]")
{
    auto facts = test::well_cluster();
    auto& queue = facts.census->unsynced.emplace_back(recover::UnsyncedQueue{"shop", "carts", 50U});
    auto const next = [&facts] { return recover::next_step(facts, {}, {}); };
    REQUIRE(std::holds_alternative<recover::Step>(next()));
    CHECK(std::get<recover::Step>(next()).code == "sync");
    CHECK(std::holds_alternative<recover::Done>(recover::foreseen_steps(facts, {}, {}).back()));
    recover::Tried thrice;
    thrice.counts[{"sync", facts.nodes.front().name}] = 3;
    CHECK_THAT(std::get<recover::Stuck>(recover::next_step(facts, {}, thrice)).remedy.text(),
               Catch::Contains("had no effect"));
    queue.bytes = recover::UnsyncedQueue::k_most_bytes + 1;
    CHECK_THAT(std::get<recover::Stuck>(next()).remedy.text(), Catch::Contains("choose the time"));
    queue.bytes = 0;
    queue.messages.reset();
    CHECK(std::holds_alternative<recover::Wait>(next()));
    queue.messages = recover::UnsyncedQueue::k_most_messages + 1;
    REQUIRE(std::holds_alternative<recover::Stuck>(next()));
    CHECK_THAT(std::get<recover::Stuck>(next()).remedy.text(), Catch::Contains("rmqha queue sync --vhost shop carts"));
    queue.has_synced_mirror = true;
    CHECK(std::holds_alternative<recover::Done>(next()));
}

TEST_CASE("a cluster has not recovered while a queue lacks mirrors, or a queue or vhost is down", "[recover]")
{
    auto facts = test::well_cluster();
    auto& queue =
        facts.census->groups.emplace_back(test::group_on(recover::ReplicaGroup::Kind::classic, {test::k_b}, "m"));
    std::string const fault = GENERATE("mirrors are missing", "no process is running", "is down there");
    if (fault == "mirrors are missing") {
        queue.details.wanted_mirrors = 2;
    } else if (fault == "no process is running") {
        queue.members.front().state = recover::Replica::State::stopped;
        facts.census->unsynced.push_back({.vhost = "/", .name = "m"}); // it is not waited for as a busy one
        CHECK(std::holds_alternative<recover::Wait>(recover::next_step(facts, {}, {})));
    } else {
        facts.census->down_vhosts[test::k_b] = "/";
    }
    facts.settled = true;
    auto const step = std::get<recover::Step>(recover::next_step(facts, {}, {}));
    CHECK_THAT(step.reason, Catch::Contains(fault));
    CHECK(step.loss.empty());
    CHECK(step.dead_queues.contains({"/", "m"}) == queue.is_dead());
    CHECK(std::holds_alternative<recover::Done>(recover::foreseen_steps(facts, {}).back()));
    recover::Tried tried;
    for (int i = 0; i < 3; ++i) {
        tried.add(step.code, step.node, {});
    }
    CHECK(std::get<recover::Stuck>(recover::next_step(facts, {}, tried)).reason == step.reason);
}

TEST_CASE("a node that was restarted to end a partition does not become its winner", "[recover]")
{
    auto facts = test::well_cluster();
    facts.settled = true;
    facts.node(test::k_b).partitioned_from = {test::k_a};
    facts.census->unsynced.push_back({"shop", "carts", 50U});
    recover::Tried tried;
    tried.add("restart", test::k_a, {});
    CHECK(std::get<recover::Step>(recover::next_step(facts, {}, tried)).code == "sync");
    facts.census->unsynced.clear();
    CHECK(procedure::nodes_stopped_by(std::get<recover::Step>(recover::next_step(facts, {}, tried))) ==
          std::set<std::string>{test::k_b});
}

TEST_CASE("a queue on a node that was not named is reported", "[recover]")
{
    auto facts = test::well_cluster();
    facts.nodes.pop_back();
    facts.census->groups.push_back({.kind = recover::ReplicaGroup::Kind::classic, .members = {{.node = test::k_c}}});
    CHECK(std::get<recover::Wait>(recover::next_step(facts, {}, {})).node == test::k_a); // one that can be looked at
    facts.census->groups.back().members.front().node = "rabbit@former";
    CHECK_THAT(std::get<recover::Stuck>(recover::next_step(facts, {}, {})).remedy.text(),
               Catch::Contains("queue delete"));
}
