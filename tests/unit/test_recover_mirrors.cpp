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
    CHECK_THAT(std::get<recover::Stuck>(recover::next_step(facts, {}, thrice)).remedy,
               Catch::Contains("had no effect"));
    queue.bytes = recover::UnsyncedQueue::k_most_bytes + 1;
    CHECK_THAT(std::get<recover::Stuck>(next()).remedy, Catch::Contains("choose the time"));
    queue.bytes = 0;
    queue.messages.reset();
    CHECK(std::holds_alternative<recover::Wait>(next()));
    queue.messages = recover::UnsyncedQueue::k_most_messages + 1;
    REQUIRE(std::holds_alternative<recover::Stuck>(next()));
    CHECK_THAT(std::get<recover::Stuck>(next()).remedy, Catch::Contains("rmqha queue sync --vhost shop -- carts"));
    queue.has_synced_mirror = true;
    CHECK(std::holds_alternative<recover::Done>(next()));
}
