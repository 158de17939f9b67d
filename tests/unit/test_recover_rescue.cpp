#include "base/stop.hpp"
#include "recover/backup.hpp"
#include "recover/rescue.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"
#include "support/recover_samples.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

using namespace rmqha;
using namespace rmqha::test;
using Catch::Contains;

namespace {

using GroupKind = recover::ReplicaGroup::Kind;
using PlanOutcome = recover::GroupPlan::Outcome;

recover::RescueOptions const k_two_lost{.lost = {k_b, k_c}};

recover::Facts lone_survivor()
{
    auto facts = well_cluster();
    for (auto const* const name : {k_b, k_c}) {
        kill(facts, name);
        facts.node(name).unreached = "no route to host";
        facts.node(name).has_data = false;
    }
    facts.census->groups = {
        group_on(GroupKind::metadata, {k_a, k_b, k_c}), group_on(GroupKind::coordinator, {k_a, k_b, k_c}),
        group_on(GroupKind::quorum, {k_b, k_a, k_c}), group_on(GroupKind::stream, {k_a, k_b, k_c}, "s"),
        group_on(GroupKind::classic, {k_c}, "c")};
    return facts;
}

template <typename Expected>
Expected rescue_does(recover::Facts const& facts, recover::RescueOptions const& options = k_two_lost,
                     recover::Tried const& tried = {})
{
    auto const decision = recover::rescue_step(facts, options, tried);
    REQUIRE(std::holds_alternative<Expected>(decision));
    return std::get<Expected>(decision);
}

/// "rabbit@a cp, rabbit@a dd": the programs of a step, without its acts.
std::string programs_of(recover::Step const& step)
{
    std::vector<std::string> programs;
    for (auto const& command : step.commands) {
        if (auto const* const argv = std::get_if<std::vector<std::string>>(&command.what)) {
            programs.push_back(command.node + " " + argv->front());
        }
    }
    return fmt::format("{}", fmt::join(programs, ", "));
}

} // namespace

TEST_CASE("each group goes on from the survivor with the latest term, then the longest log", "[recover]")
{
    auto group = group_on(GroupKind::quorum, {k_a, k_b, "x", "y", "z"});
    group.members[0].position = std::pair(1, 90);
    group.members[1].position = std::pair(2, 50);
    auto const plan = [&](std::vector<std::string> const& lost) { return recover::plan_rescue({{group}}, lost); };
    CHECK(plan({"x", "y", "z"}).at(0).outcome == PlanOutcome::forced);
    CHECK(plan({"x", "y", "z"}).at(0).survivors.front().node == k_b);
    CHECK(plan({"x", "y"}).at(0).outcome == PlanOutcome::kept);
    CHECK(plan({k_a, k_b, "x", "y", "z"}).at(0).outcome == PlanOutcome::deleted);
    CHECK(plan({"other"}).empty());
    group.members[1].position.reset();
    CHECK(plan({"x", "y", "z"}).at(0).outcome == PlanOutcome::unavailable);
}

TEST_CASE("a quorum queue goes on from its only surviving replica, also if that is stopped", "[recover]")
{
    auto group = group_on(GroupKind::quorum, {k_a, "x", "y"});
    auto& survivor = group.members.front();
    survivor = {.node = k_a, .state = recover::Replica::State::stopped};
    auto const outcome = [&] { return recover::plan_rescue({{group}}, {"x", "y"}).at(0).outcome; };
    CHECK(outcome() == PlanOutcome::forced);
    survivor.is_lost = true;
    CHECK(outcome() == PlanOutcome::unavailable);
}

TEST_CASE("nothing is forced before the question and the copy, and the result is checked", "[recover]")
{
    auto facts = lone_survivor();
    auto const first = rescue_does<recover::Step>(facts);
    CHECK_THAT(first.loss, Contains("in 2 queues") && Contains("1 queue with no other replica"));
    CHECK(programs_of(first) == "rabbit@a cp, rabbit@a dd, rabbit@a chmod");
    CHECK(programs_of(rescue_does<recover::Step>(facts, {.lost = {k_b, k_c}, .backup = false})) ==
          "rabbit@a dd, rabbit@a chmod");

    recover::Tried tried;
    for (auto const* const code :
         {"give-up", "force-metadata", "force-queues", "force-coordinator", "shrink-streams", "delete-queues"}) {
        CHECK(rescue_does<recover::Step>(facts, k_two_lost, tried).code == code);
        tried.add(code, k_a, {});
    }
    facts.settled = true;
    facts.node(k_a).members = {k_a};
    CHECK_THAT(rescue_does<recover::Stuck>(facts, k_two_lost, tried).reason, Contains("a member on a lost node"));
    facts.census->groups = {group_on(GroupKind::quorum, {k_a})};
    rescue_does<recover::Done>(facts, k_two_lost, tried);
    facts.census->groups.push_back(group_on(GroupKind::classic, {k_a}));
    facts.census->groups.back().members.front().state = recover::Replica::State::stopped;
    CHECK_THAT(rescue_does<recover::Stuck>(facts, k_two_lost, tried).remedy.text(), Contains("recover rabbit@a"));
}

TEST_CASE("a Raft group that only the node knows of is forced, or the rescue is not done", "[recover]")
{
    auto facts = lone_survivor();
    facts.census->groups = {group_on(GroupKind::service, {k_a, k_b, k_c}, "sole")};
    facts.node(k_a).members = {k_a};
    facts.settled = true;
    recover::Tried tried;
    tried.add("give-up", k_a, {});
    auto const step = rescue_does<recover::Step>(facts, k_two_lost, tried);
    CHECK(std::ranges::contains(std::get<std::vector<std::string>>(step.commands.at(0).what), "sole"));
    tried.add(step.code, k_a, {});
    CHECK_THAT(rescue_does<recover::Stuck>(facts, k_two_lost, tried).reason, Contains(R"(the Raft group "sole")"));
}

TEST_CASE("a rescue that is repeated does not copy the data again", "[recover]")
{
    auto facts = lone_survivor();
    facts.node(k_a).gave_up = {k_b, k_c};
    CHECK_THAT(programs_of(rescue_does<recover::Step>(facts)), !Contains("cp"));
}

TEST_CASE("a rescue does not begin if RabbitMQ lacks a function that one of its steps calls", "[recover]")
{
    auto facts = lone_survivor();
    facts.census->missing_functions = {"rabbit_stream_coordinator:stream_overview"};
    CHECK_THAT(rescue_does<recover::Stuck>(facts).reason, Contains("stream_overview"));
}

TEST_CASE("a survivor with mirrors is not made to boot before they are promoted", "[recover]")
{
    auto facts = lone_survivor();
    kill(facts, k_a);
    facts.census->has_queues = false;
    auto& survivor = facts.node(k_a);
    survivor.outlived_by = {k_a, k_b};
    survivor.may_have_mirrors = true;
    CHECK(rescue_does<recover::Step>(facts).code == "start");
    survivor.process = runner::ProcessState::running;
    survivor.life.state = recover::Life::State::boots;
    survivor.life.awaits = true;
    CHECK_THAT(programs_of(rescue_does<recover::Step>(facts)), Contains("rabbitmqctl"));
}

TEST_CASE("the question says so when the rescue has not been tested with the survivor's release", "[recover]")
{
    auto facts = lone_survivor();
    facts.node(k_a).version = "4.3.6";
    CHECK_THAT(rescue_does<recover::Step>(facts).loss, !Contains("possibly more"));
    facts.node(k_a).version = "9.4.0";
    CHECK_THAT(rescue_does<recover::Step>(facts).loss, Contains("not been tested with RabbitMQ 9.4"));
}

TEST_CASE("the data of a lost node is moved aside where its host can be reached", "[recover]")
{
    auto facts = lone_survivor();
    facts.node(k_c).unreached.clear();
    facts.node(k_c).has_data = true;
    CHECK(programs_of(rescue_does<recover::Step>(facts)) == "rabbit@a cp, rabbit@a dd, rabbit@a chmod, rabbit@c mv");
}

TEST_CASE("no node is given up that runs, and no member is overlooked", "[recover]")
{
    auto facts = lone_survivor();
    CHECK_THAT(rescue_does<recover::Stuck>(facts, {.lost = {k_b, k_c}, .seen = {k_c}}).reason, Contains("is running"));
    CHECK_THAT(rescue_does<recover::Stuck>(well_cluster()).reason, Contains("is running"));
    CHECK(rescue_does<recover::Stuck>(facts, {.lost = {k_b}}).node == k_c);
    CHECK(rescue_does<recover::Stuck>(facts, {.lost = {k_b, k_c, "rabbit@typo"}}).node == "rabbit@typo");
    CHECK_THAT(rescue_does<recover::Stuck>(facts, {.lost = {k_a, k_b, k_c}}).reason, Contains("no node would be left"));
    facts.nodes.pop_back();
    CHECK_THAT(rescue_does<recover::Stuck>(facts, {.lost = {k_b}}).reason, Contains("not among the nodes given"));
    facts.census->can_force = false;
    CHECK_THAT(rescue_does<recover::Stuck>(facts).reason, Contains("cannot continue"));
}

TEST_CASE("a node that has lost its data is no survivor", "[recover]")
{
    using namespace std::chrono_literals;
    auto facts = lone_survivor();
    facts.census->has_queues = false;
    auto& emptied = facts.node(k_a);
    auto& survivor = facts.node(k_b);
    survivor.unreached.clear();
    survivor.has_data = true;
    survivor.data_age = 24h;
    emptied.outlived_by.reset();
    SECTION("it is not started")
    {
        wipe(facts, k_a);
        for (auto const& options : {k_two_lost, recover::RescueOptions{.lost = {k_c}}}) {
            auto const stuck = rescue_does<recover::Stuck>(facts, options);
            CHECK(stuck.node == k_a);
            CHECK_THAT(stuck.remedy.text(), Contains("add the node to --lost"));
        }
        CHECK(rescue_does<recover::Step>(facts, {.lost = {k_a, k_c}}).node == k_b);
        emptied.has_data = true; // Khepri's files name no members
        CHECK(rescue_does<recover::Step>(facts).code == "start");
    }
    SECTION("unless this run has replaced it")
    {
        wipe(facts, k_a);
        recover::Tried tried;
        tried.add("replace", k_a, {});
        CHECK(rescue_does<recover::Step>(facts, {.lost = {k_c}}, tried).node == k_b);
    }
    SECTION("it was stopped after it had begun a new cluster")
    {
        kill(facts, k_a);
        emptied.has_data = true;
        emptied.members = {k_a};
        auto const stuck = rescue_does<recover::Stuck>(facts, {.lost = {k_c}});
        CHECK(stuck.node == k_a);
        CHECK_THAT(stuck.remedy.text(), Contains("add it to --lost") && Contains("add rabbit@b instead"));
    }
    SECTION("it runs in a new cluster")
    {
        emptied.members = emptied.running = {k_a};
        emptied.data_age = 1min;
        emptied.queues.emplace();
        auto const stuck = rescue_does<recover::Stuck>(facts, {.lost = {k_c}});
        CHECK(stuck.node == k_a);
        CHECK_THAT(stuck.remedy.text(),
                   Contains("Do not reset rabbit@b") && Catch::EndsWith("--cluster --lost rabbit@c"));
        auto const advice = [&](std::vector<std::string> const& lost) {
            return std::get<recover::Stuck>(recover::next_step(facts, {.lost = lost}, {})).remedy.text();
        };
        CHECK_THAT(advice({k_c}), Contains("Do not reset rabbit@b. ") && Contains("--lost rabbit@a rabbit@c\n"));
        CHECK_THAT(advice({k_b, k_c}), Contains("Stop rabbit@a, ") && Contains("--lost rabbit@a\n"));
    }
}

TEST_CASE("a survivor that waits for the lost nodes is made to boot, after a question of its own", "[recover]")
{
    auto facts = lone_survivor();
    kill(facts, k_a);
    auto& survivor = facts.node(k_a);
    facts.census->has_queues = false;
    if (GENERATE(true, false)) { // Mnesia
        survivor.outlived_by = {k_a, k_b};
    } else {
        survivor.outlived_by.reset();
        CHECK(rescue_does<recover::Step>(facts).code == "start");
        survivor.process = runner::ProcessState::running;
        survivor.life.state = recover::Life::State::boots;
    }
    auto const step = rescue_does<recover::Step>(facts);
    CHECK(step.code == "force-boot");
    CHECK_FALSE(step.loss.empty());
    CHECK(programs_of(step) == "rabbit@a cp, rabbit@a dd, rabbit@a chmod, rabbit@a rabbitmqctl");
}

TEST_CASE("a copy is made only if it fits, and files may vanish meanwhile", "[recover]")
{
    FakeRunner runner;
    ManualClock clock;
    base::Stop const stop;
    procedure::World const world{.runner = runner, .clock = clock, .stop = stop};
    auto const backup = [&] {
        return recover::take_backup(recover::backup_command(well_cluster().node(k_a), "NOW"), world);
    };
    CHECK_THAT(backup().value().reason, Contains("cannot tell"));

    auto const [free, complaint] = GENERATE(
        table<int, std::string>({{1000, ""},
                                 {900000, "cp: cannot stat '/data/rabbit@a/1.qs': No such file or directory\n"},
                                 {900000, "cp: I/O error\n"}}));
    FakeRunner host;
    host.answer(k_a, "env LC_ALL=C du -sk /data/rabbit@a", base::Finished{.output = "2048\t/data/rabbit@a\n"});
    host.answer(k_a, "env LC_ALL=C df -Pk /data/rabbit@a",
                base::Finished{.output = fmt::format("Filesystem\n/dev/sda 9 9 {} 1% /\n", free)});
    host.answer(k_a, "env LC_ALL=C cp -aT /data/rabbit@a /data/rabbit@a.NOW",
                base::Finished{.status = 1, .errors = complaint});
    auto const copy = [&] {
        return recover::take_backup(recover::backup_command(well_cluster().node(k_a), "NOW"),
                                    {.runner = host, .clock = clock, .stop = stop});
    };
    if (complaint.empty()) {
        CHECK_THAT(copy().value().reason, Contains("no room"));
    } else if (complaint.starts_with("cp: cannot stat")) {
        CHECK_FALSE(copy());
    } else {
        CHECK_THROWS_WITH(copy(), Contains("I/O error"));
    }
}

TEST_CASE("a survivor whose upgrade has failed starts after the others, unless they need it", "[recover]")
{
    auto facts = well_cluster();
    for (auto const* const name : {k_a, k_b, k_c}) {
        kill(facts, name);
    }
    facts.census.reset();
    facts.node(k_c).unreached = "no route to host";
    facts.node(k_a).outlived_by = {k_a, k_b, k_c};
    facts.node(k_a).life.version = "4.2.5";
    facts.node(k_a).life.served_version = "3.13.7";
    facts.node(k_b).may_have_mirrors = true;
    facts.node(k_b).outlived_by = {k_b, k_c};
    CHECK(rescue_does<recover::Step>(facts, {.lost = {k_c}}).node == k_b);
    facts.node(k_b).outlived_by = {k_a, k_b};
    CHECK(rescue_does<recover::Step>(facts, {.lost = {k_c}}).node == k_a);

    SECTION("the other is forced again if it waits, as after a pause in the minority")
    {
        auto& other = facts.node(k_b);
        other.outlived_by = {k_b};
        other.process = runner::ProcessState::running;
        other.life.state = recover::Life::State::boots;
        other.life.awaits = true;
        other.life.booted = logs::Time{} + std::chrono::hours(1);
        recover::Tried tried;
        tried.add("force-boot", k_b, std::nullopt);
        auto const again = rescue_does<recover::Step>(facts, {.lost = {k_c}}, tried);
        CHECK(again.code == "force-boot");
        CHECK_THAT(programs_of(again), !Contains(" cp"));
        tried.add("force-boot", k_b, other.life.booted); // its log is that of the boot before
        rescue_does<recover::Wait>(facts, {.lost = {k_c}}, tried);
        tried.add("start", k_a, std::nullopt);
        CHECK(rescue_does<recover::Stuck>(facts, {.lost = {k_c}}, tried).node == k_a);
    }
}
