#include "base/error.hpp"
#include "base/stop.hpp"
#include "procedure/procedure.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"
#include "support/temporary_folder.hpp"

#include <deque>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using procedure::Decision;
using procedure::Step;
using Lines = std::vector<std::string>;

namespace {

Step step_of(std::string const& code, std::string const& loss = {})
{
    return {.code = code, .node = "rabbit@a", .reason = "it is time", .loss = loss, .commands = {}};
}

/// Decides as it is told, and then that all is done.
class ScriptedWork final : public procedure::Work {
public:
    explicit ScriptedWork(std::deque<Decision> decisions) : m_decisions(std::move(decisions)) {}

    Decision next() override
    {
        ++looks;
        if (m_decisions.empty()) {
            return procedure::Done{};
        }
        auto decision = m_decisions.front();
        m_decisions.pop_front();
        return decision;
    }
    std::optional<procedure::Stuck> take(Step const& step) override
    {
        taken.push_back(step.code);
        if (fails-- > 0) {
            throw base::Error(base::ExitCode::unavailable, "not now");
        }
        return doubt;
    }

    int looks = 0;
    int fails = 0; ///< the next ones
    std::optional<procedure::Stuck> doubt;
    Lines taken;

private:
    std::deque<Decision> m_decisions;
};

struct WorkScene {
    procedure::World world()
    {
        return {.runner = runner,
                .clock = clock,
                .stop = stop,
                .deadline = clock.now() + 10min,
                .agrees =
                    [this](Step const& step) {
                        asked.push_back(step.loss);
                        clock.advance(answer_time);
                        return agrees;
                    },
                .begins = [](auto const& /*step*/) {},
                .waits = [this](auto const& reason) { waited.push_back(reason); },
                .journal = &journal,
                .attempts = 2};
    }
    Lines written() const
    {
        Lines lines;
        journal.read([&](auto const& line, auto /*time*/) { lines.push_back(line.to + " " + line.state); });
        return lines;
    }

    test::FakeRunner runner;
    test::ManualClock clock;
    base::Stop stop;
    test::TemporaryFolder folder;
    procedure::Journal journal{base::History(folder / "events"), "prod", "work"};
    bool agrees = true;
    base::Duration answer_time = 0s;
    Lines asked;
    Lines waited;
};

} // namespace

TEST_CASE("steps are taken, waited for, and written down", "[procedure]")
{
    WorkScene scene;
    ScriptedWork work({step_of("start"), procedure::Wait{"rabbit@a", "it is starting", procedure::Progress("boot")},
                       step_of("join")});
    auto const outcome = procedure::run(work, scene.world());
    CHECK(outcome.done());
    CHECK(work.taken == Lines{"start", "join"});
    CHECK(scene.waited == Lines{"it is starting"});
    CHECK(scene.written() == Lines{"start begun", "start done", "join begun", "join done", "done closed"});
}

TEST_CASE("work is unfinished from its first step until a run finds nothing left to do", "[procedure]")
{
    WorkScene scene;
    procedure::Stuck const stuck{"rabbit@a", "it is down", "Start it."};
    ScriptedWork refused({stuck});
    procedure::run(refused, scene.world());
    CHECK_FALSE(scene.journal.is_unfinished());

    ScriptedWork halted({step_of("start"), stuck});
    procedure::run(halted, scene.world());
    CHECK(scene.journal.is_unfinished("rabbit@a"));
    CHECK_FALSE(scene.journal.is_unfinished("rabbit@b"));

    ScriptedWork rest({procedure::Done{}});
    auto dry = scene.world();
    dry.dry_run = true;
    procedure::run(rest, dry);
    auto const lines = scene.written();
    ScriptedWork planned({stuck});
    procedure::run(planned, dry);
    CHECK(scene.written() == lines);
    CHECK(scene.journal.is_unfinished());
    procedure::run(rest, scene.world());
    CHECK_FALSE(scene.journal.is_unfinished());
}

TEST_CASE("whoever has to agree to a loss is asked once, and it must still be the next step then", "[procedure]")
{
    WorkScene scene;
    auto const step = step_of("reset", "all data");
    SECTION("a quick answer")
    {
        ScriptedWork work({step});
        CHECK(procedure::run(work, scene.world()).done());
        CHECK(work.taken == Lines{"reset"});
        CHECK(work.looks == 2);
    }
    SECTION("an answer that took long")
    {
        scene.answer_time = 1min;
        ScriptedWork work({step, step});
        CHECK(procedure::run(work, scene.world()).done());
        CHECK(work.taken == Lines{"reset"});
        CHECK(scene.asked == Lines{"all data"});
    }
    SECTION("it has become needless meanwhile")
    {
        scene.answer_time = 1min;
        ScriptedWork work({step});
        CHECK(procedure::run(work, scene.world()).done());
        CHECK(work.taken.empty());
    }
    SECTION("no")
    {
        scene.agrees = false;
        ScriptedWork work({step});
        auto const outcome = procedure::run(work, scene.world());
        CHECK_FALSE(outcome.done());
        CHECK(outcome.not_agreed->code == "reset");
        CHECK(work.taken.empty());
    }
}

TEST_CASE("a step that fails is tried as often as the world has it, and left when it is only a finishing one",
          "[procedure]")
{
    WorkScene scene;
    auto const step = step_of("join");
    ScriptedWork work({step, step});
    work.fails = 1;
    CHECK(procedure::run(work, scene.world()).taken.size() == 1);
    ScriptedWork failing({step, step, step});
    failing.fails = 3;
    CHECK_THROWS_WITH(procedure::run(failing, scene.world()), Contains("not now"));
    CHECK(failing.taken.size() == 2);
    auto last = step;
    last.finishing = true;
    ScriptedWork finishing({last});
    finishing.fails = 1;
    CHECK(procedure::run(finishing, scene.world()).taken.front().problem == "not now");
}

TEST_CASE("a failure that lasts is not tried a third time", "[procedure]")
{
    WorkScene scene;
    ScriptedWork work({step_of("join"), step_of("join"), step_of("join")});
    work.fails = 3;
    auto world = scene.world();
    world.attempts = 5;
    world.begins = [&scene](Step const& /*step*/) { scene.clock.advance(procedure::k_passing_failure); };
    CHECK_THROWS_WITH(procedure::run(work, world), Contains("not now"));
    CHECK(work.taken.size() == 2);
}

TEST_CASE("no step is taken that shows an earlier one to have missed what it expected", "[procedure]")
{
    WorkScene scene;
    auto first = step_of("restart");
    auto second = first;
    SECTION("it is the same step")
    {
        ScriptedWork work({first, second});
        CHECK_THAT(procedure::run(work, scene.world()).stuck.value().reason, Contains("did not help"));
        CHECK(work.taken.size() == 1);
    }
    SECTION("it discards what was kept")
    {
        first.expects.keeps = second.expects.discards = {"rabbit@b"};
        second.node = "rabbit@b";
        ScriptedWork work({first, second});
        CHECK_THAT(procedure::run(work, scene.world()).stuck.value().reason, Contains("would discard it"));
        CHECK(work.taken.size() == 1);
    }
}

TEST_CASE("a wait ends when its counters only go round, and lasts while they rise", "[procedure]")
{
    WorkScene scene;
    auto const period = GENERATE(7U, 1000U);
    std::deque<Decision> waits;
    for (unsigned number = 0; number < 400; ++number) {
        procedure::Progress progress("boot");
        progress.counters["lines"] = number % period;
        waits.emplace_back(procedure::Wait{"rabbit@a", "it is starting", progress});
    }
    ScriptedWork work(waits);
    auto world = scene.world();
    world.diagnosis = [](std::string const& node) { return node + " is in a loop\n"; };
    auto const stuck = procedure::run(work, world).stuck;
    REQUIRE(stuck.has_value() == (period == 7));
    CHECK((!stuck || stuck->remedy.text().starts_with("rabbit@a is in a loop")));
}

TEST_CASE("what is in doubt after a step ends the work", "[procedure]")
{
    WorkScene scene;
    ScriptedWork work({step_of("restart"), step_of("restart")});
    work.doubt = procedure::Stuck{"rabbit@a", "it does not come back", "See its log."};
    auto const outcome = procedure::run(work, scene.world());
    CHECK(outcome.stuck->reason == "it does not come back");
    CHECK(work.taken.size() == 1);
    CHECK(scene.written() == Lines{"restart begun", "restart failed", "not done closed"});
}

TEST_CASE("a dry run ends before the first step, and nothing begins after the deadline", "[procedure]")
{
    WorkScene scene;
    auto world = scene.world();
    world.dry_run = true;
    ScriptedWork planned({step_of("reset", "all data")});
    CHECK(procedure::run(planned, world).taken.size() == 1);
    CHECK(planned.taken.empty());
    CHECK(scene.asked.empty());

    world.dry_run = false;
    scene.clock.advance(10min);
    ScriptedWork late({step_of("start")});
    CHECK_THROWS_WITH(procedure::run(late, world), Contains("not done in time: rabbit@a: it is time"));
    CHECK(late.taken.empty());
}

TEST_CASE("what a step costs other clients is asked for like its own loss, and made good at the end", "[procedure]")
{
    WorkScene scene;
    auto restart = step_of("restart");
    restart.commands = {{"rabbit@a", runner::Act::stop}, {"rabbit@a", runner::Act::start}};
    ScriptedWork work({step_of("start"), restart});
    auto world = scene.world();
    bool restored = false;
    world.costs_others = [](Step const& step) { return procedure::nodes_stopped_by(step).empty() ? "" : "messages"; };
    world.restore = [&] { restored = work.taken.size() == 2; };
    CHECK(procedure::run(work, world).done());
    CHECK(scene.asked == Lines{"messages"});
    CHECK(restored);
}
