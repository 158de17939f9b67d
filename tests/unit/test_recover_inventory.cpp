#include "base/file.hpp"
#include "base/stop.hpp"
#include "recover/declarations.hpp"
#include "recover/procedure.hpp"
#include "recover/removal.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"
#include "support/recover_samples.hpp"
#include "support/temporary_folder.hpp"

using namespace rmqha;
using namespace rmqha::test;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

/// The quorum queue q, and the classic queue c on rabbit@b, each with ten messages and a binding.
recover::Facts stocked_cluster()
{
    auto facts = well_cluster();
    facts.census->members = {k_a, k_b, k_c};
    facts.census->groups.push_back(group_on(recover::ReplicaGroup::Kind::classic, {k_b}, "c"));
    for (auto& queue : facts.census->groups) {
        queue.details = {.definition = "D", .bindings = {{"x", "X", "K"}}, .messages = 10U};
    }
    return facts;
}

std::string comparison_text(recover::Comparison const& comparison)
{
    std::string text = comparison.is_healthy() ? "healthy" : "unhealthy";
    for (auto const& change : comparison.changes) {
        text += "; " + change.text.substr(change.text.find(": ") + 2);
    }
    for (auto const& gap : comparison.gaps) {
        text += "; ? " + gap.substr(0, gap.find(':'));
    }
    return text;
}

} // namespace

TEST_CASE("a comparison reports each way in which a queue is worse off, and what it cannot tell", "[recover]")
{
    auto before = stocked_cluster();
    auto after = before;
    auto& was = before.census->groups.front();
    auto& now = after.census->groups.front();
    auto const result = [&] {
        recover::Inventory inventory;
        add_step(inventory, before, {});
        return comparison_text(compare(inventory, after));
    };
    CHECK(result() == "healthy");
    SECTION("messages")
    {
        now.details.messages = 4U;
        CHECK(result() == "healthy; had 10 messages, and has 4");
        was.details.has_consumers = true;
        CHECK(result() == "healthy; ? length of a queue with consumers");
        was.details.messages.reset();
        CHECK(result() == "healthy; ? length not known before the first step");
    }
    SECTION("replicas")
    {
        now.members.pop_back();
        CHECK(result() == "unhealthy; has 2 of its 3 replicas");
        after.census->members.pop_back();
        CHECK(result() == "healthy");
        now.members.front().state = recover::Replica::State::electing;
        CHECK(result() == "unhealthy; does not answer");
    }
    SECTION("definitions")
    {
        now.details.bindings.clear();
        CHECK_THAT(result(), Contains("lacks 1 binding"));
        now.name = "another";
        CHECK_THAT(result(), Contains("unhealthy; gone"));
        was.details.is_temporary = true;
        CHECK(result() == "healthy");
        after.census->plugin_queues = 2;
        CHECK(result() == "healthy; ? 2 queues of a plugin's type");
        after.census.reset();
        CHECK(result() == "healthy; ? the queues cannot be listed");
    }
}

TEST_CASE("a node is not removed while the queues that this deletes are not known", "[recover]")
{
    auto facts = stocked_cluster();
    wipe(facts, k_b);
    CHECK_THAT(std::get<recover::Step>(next_step(facts, {}, {})).loss, Contains("the messages of queue \"c\""));
    facts.census->has_delayed_exchanges = true;
    CHECK_THAT(std::get<recover::Step>(next_step(facts, {}, {})).loss, Contains("on rabbit@b in delayed exchanges"));
    facts.census.reset();
    facts.settled = true;
    CHECK_THAT(std::get<recover::Stuck>(next_step(facts, {}, {})).reason, Contains("cannot list the queues"));
}

TEST_CASE("a running node is not removed with a queue or binding that came after the question", "[recover]")
{
    auto facts = stocked_cluster();
    auto const step = std::get<recover::Step>(next_step(facts, {.node = k_b, .replace = true}, {}));
    CHECK(step.lists_queues_again);
    auto& census = *facts.census;
    CHECK(unannounced_queues(step, census).empty());
    auto& queue = census.groups.back();
    SECTION("a binding")
    {
        queue.details.bindings = {{"y", "Y", "K"}};
        CHECK(unannounced_queues(step, census).size() == 1);
        queue.details.bindings.clear();
        CHECK(unannounced_queues(step, census).empty());
        census.has_bindings = false;
        CHECK(unannounced_queues(step, census).size() == 1);
    }
    SECTION("a queue, unless it has a synchronised mirror")
    {
        queue.name = "late";
        CHECK(unannounced_queues(step, census).size() == 1);
        queue.details.mirrors = 1;
        CHECK(unannounced_queues(step, census).empty());
        census.unsynced.push_back({.vhost = "/", .name = "late"});
        CHECK(unannounced_queues(step, census).size() == 1);
    }
    SECTION("or if they cannot be listed")
    {
        FakeRunner runner;
        ManualClock clock;
        base::Stop const stop;
        CHECK_THROWS(recover::run_step(step, {.runner = runner, .clock = clock, .stop = stop}, stop));
        REQUIRE(runner.done().size() == 2);
        CHECK(runner.done().front() == "rabbit@b: stop");
    }
}

TEST_CASE("the side that loses a partition names the queues that only it has", "[recover]")
{
    auto facts = stocked_cluster();
    for (auto& node : facts.nodes) {
        node.queues = facts.census->groups;
    }
    auto& loser = facts.node(k_c);
    loser.partitioned_from = {k_a, k_b};
    loser.queues->back().members.front().node = k_c; // its mirror was promoted
    loser.queues->push_back(group_on(recover::ReplicaGroup::Kind::classic, {k_c}, "late"));
    auto const lost = std::get<recover::Step>(next_step(facts, {}, {})).lost_queues;
    REQUIRE(lost.size() == 2);
    CHECK(lost[0].text == R"(queue "c" in vhost "/": 10 messages so far on rabbit@c)");
    CHECK(lost[1].loss == recover::Loss::queue);
}

TEST_CASE("the next run declares what a killed one has deleted", "[recover]")
{
    FakeRunner runner;
    ManualClock clock;
    base::Stop const stop;
    TemporaryFolder const folder;
    procedure::Journal const journal(base::History(folder / "events"), "a/b", "recovery");
    procedure::World const world{.runner = runner,
                                 .clock = clock,
                                 .stop = stop,
                                 .deadline = {},
                                 .agrees = {},
                                 .begins = {},
                                 .waits = {},
                                 .journal = &journal};
    auto before = stocked_cluster();
    wipe(before, k_b);
    recover::InventoryFile(world).record(before, std::get<recover::Step>(next_step(before, {}, {})));
    auto after = stocked_cluster();
    after.census->groups.pop_back();
    auto const close = [&] {
        auto const comparison = recover::InventoryFile(world).close(after);
        return comparison ? comparison_text(*comparison) : "none";
    };
    SECTION("within a day")
    {
        add_expectations(after, recover::InventoryFile(world).inventory());
        auto const step = std::get<recover::Step>(next_step(after, {}, {}));
        CHECK(std::get<std::vector<std::string>>(step.commands.at(0).what).back() ==
              R"([["/","c","D"],["/","c","x","X","K"]])");
        CHECK_THAT(close(), Contains("unhealthy; deleted, and could not be declared again"));
    }
    SECTION("one that began while no node served is completed without a step")
    {
        recover::InventoryFile file(world);
        file.discard();
        file.record({}, {});
        file.update(before);
        CHECK_THAT(close(), Contains("unhealthy; gone"));
    }
    SECTION("not later")
    {
        clock.advance(25h);
    }
    SECTION("a damaged file is reported")
    {
        base::write_file(journal.attachment("inventory.json"), "{");
        CHECK_THAT(close(), Contains("could not be read"));
    }
    CHECK(close() == "none");
}

TEST_CASE("a dry run shows what the stop of a running node costs its clients", "[recover]")
{
    FakeRunner runner;
    ManualClock clock;
    base::Stop const stop;
    TemporaryFolder const folder;
    procedure::Journal const journal(base::History(folder / "events"), "a/b", "recovery");
    procedure::World world{.runner = runner, .clock = clock, .stop = stop, .journal = &journal};
    world.costs_others = [](auto const& /*step*/) { return "messages of a transient queue"; };
    auto const plan = plan_recovery(stocked_cluster(), {.node = k_b, .replace = true}, {}, world);
    CHECK_THAT(std::get<recover::Step>(plan.at(0)).loss, Contains("; messages of a transient queue"));
    CHECK(std::get<recover::Step>(plan.at(1)).loss.empty());
}

TEST_CASE("many bindings are declared by several commands", "[recover]")
{
    auto queue = stocked_cluster().census->groups.back();
    queue.details.bindings.assign(1000, {"x", "X", std::string(100, 'K')});
    CHECK(recover::declare_commands({queue}, k_a).size() == 4);
}

TEST_CASE("the queues of a stopped node are read from its files", "[recover]")
{
    auto const queues = recover::parse_stored_queues("VHOST: /\nQUEUE: a b\nINDEX: v2\n#{queue_resource =>\n {resource,"
                                                     "<<\"s\\\"p\">>,queue,<<226,130,\n 172>>}}.",
                                                     k_a);
    REQUIRE(queues.size() == 2);
    CHECK(queues[0].key() == recover::QueueKey("/", "a b"));
    CHECK(queues[1].key() == recover::QueueKey("s\"p", "€"));

    using namespace std::string_literals;
    auto const priorities = recover::parse_stored_queues("VHOST: /\nQUEUE: p\0\1\nVHOST: /\nQUEUE: p\0\n\n"s, k_a);
    REQUIRE(priorities.size() == 1);
    CHECK(priorities[0].name == "p");
}
