#include "procedure/lock.hpp"
#include "recover/look.hpp"
#include "recover/procedure.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/stop.hpp"
#include "support/catch.hpp"
#include "support/fake_runner.hpp"
#include "support/log_samples.hpp"
#include "support/manual_clock.hpp"
#include "support/recover_samples.hpp"
#include "support/temporary_folder.hpp"
#include "support/node_status.hpp"

#include <fmt/format.h>

#include <atomic>

using namespace rmqha;
using namespace rmqha::test;
using namespace std::chrono_literals;
using runner::ProcessState;
using Lines = std::vector<std::string>;

namespace {

std::string const k_status = status_line();

/// Processes that the first looks after their start do not see.
class SlowRunner final : public FakeRunner {
public:
    /// Answers the census with a quorum queue that has its member on rabbit@b, or gets it by `grow`.
    base::Finished run(std::string const& node, runner::Job const& job, base::Stop const& stop) override
    {
        if (lacks_member && job.argv.at(1) == "grow") {
            lacks_member = false;
        }
        if (job.argv.back() != "states" && job.argv.back() != "inventory") {
            return FakeRunner::run(node, job, stop);
        }
        auto const census =
            fmt::format(R"({{"has_queues":true,"can_force":true,"groups":[{{"kind":"quorum","vhost":"/","name":"q",)"
                        R"("members":[{{"node":"rabbit@a","state":"leader"}}{}]}}]}})",
                        lacks_member ? "" : R"(,{"node":"rabbit@b","state":"follower"})");
        return {.status = 0, .output = "\ncensus:" + base::to_base64(census) + "\nok\n", .errors = {}};
    }
    std::atomic<bool> lacks_member = false; ///< nodes are looked at side by side

    runner::Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const now = FakeRunner::status(node, deadline, stop);
        return node == k_b && now.process == ProcessState::running && unseen-- > 0 ? runner::Status{} : now;
    }
    int unseen = 0; ///< looks
};

/// rabbit@a serves, rabbit@b does not run; what happens next is for the test to say.
class Scene {
public:
    Scene()
    {
        runner.process(k_b, ProcessState::stopped);
        log(k_a, log_line(1, "info", "Server startup complete; 3 plugins started."));
        answer(k_a, {k_a});
    }

    void log(std::string const& node, std::string const& text) { runner.file(node, runner.places(node, {}, stop).log, text); }
    void answer(std::string const& node, Lines const& running)
    {
        runner.answer(node, k_status, status_answer({k_a, k_b}, running));
    }
    void serves_alone(std::string const& node)
    {
        log(node, log_line(12, "info", "Server startup complete; 3 plugins started."));
        runner.process(node, ProcessState::running);
        runner.answer(node, k_status, status_answer({node}, {node}));
    }
    recover::Outcome recover(recover::Wanted const& wanted = {.node = k_b})
    {
        return recover::recover({k_a, k_b}, wanted,
                                {.runner = runner,
                                 .clock = clock,
                                 .stop = stop,
                                 .deadline = clock.now() + 10min,
                                 .agrees =
                                     [this](auto const& /*step*/) {
                                         asked();
                                         return agrees;
                                     },
                                 .begins = [this](auto const& step) { begins(step); },
                                 .waits = [this](auto const& /*reason*/) { waits(); },
                                 .journal = &journal});
    }
    /// What was done, but for looks.
    Lines done() const
    {
        auto lines = runner.done();
        std::erase_if(lines, [](std::string const& line) {
            return line.ends_with(k_status) || line.ends_with(": date +%s") ||
                   line.find(": test -d ") != std::string::npos || line.find(": stat -") != std::string::npos ||
                   line.find(": find ") != std::string::npos || line.find(": grep ") != std::string::npos;
        });
        return lines;
    }

    SlowRunner runner;
    ManualClock clock;
    base::Stop stop;
    TemporaryFolder folder;
    base::History history{folder / "events"};
    procedure::Journal journal{history, "prod", "recovery"};
    bool agrees = true;
    std::function<void()> asked = [] {};
    std::function<void(recover::Step const&)> begins = [](auto const&) {};
    std::function<void()> waits = [] {};
};

std::string const k_boot_step = log_line(10, "notice", "Logging: configured log handlers are now ACTIVE");
std::string const k_ready_step = log_line(12, "info", "Server startup complete; 3 plugins started.");

} // namespace

TEST_CASE("a node is started, waited for, and its cluster balanced", "[recover]")
{
    Scene scene;
    scene.runner.unseen = 3;
    int waited = 0;
    scene.waits = [&] {
        scene.log(k_b, ++waited < 3 ? k_boot_step : k_boot_step + k_ready_step);
        scene.answer(k_a, {k_a, k_b});
        scene.answer(k_b, {k_a, k_b});
    };
    auto const outcome = scene.recover();
    CHECK(outcome.done());
    CHECK(waited >= 3);
    CHECK(scene.done() == Lines{"rabbit@b: start", "rabbit@a: rabbitmq-queues rebalance quorum"});
    CHECK(recover::unfinished(scene.journal, scene.clock.wall()).steps.empty()); // it came to its end
}

TEST_CASE("what is lost is lost only when agreed to", "[recover]")
{
    Scene scene;
    scene.runner.lacks_member = true; // of two members, none can be removed
    scene.agrees = false;
    scene.begins = [&](auto const& /*step*/) { // it fails at once
        scene.log(k_b, k_boot_step + log_line(11, "error", "{not_a_dets_file,\"/data/schema.DAT\"}") +
                           log_line(12, "error", "BOOT FAILED"));
    };
    scene.waits = [&] { scene.runner.process(k_b, ProcessState::stopped); };
    auto const outcome = scene.recover();
    REQUIRE(outcome.not_agreed);
    CHECK(outcome.not_agreed->code == "replace");
    CHECK_FALSE(outcome.done());
    CHECK(scene.done() == Lines{"rabbit@b: start"});
}

TEST_CASE("a node that comes back while the question is asked is left alone", "[recover]")
{
    Scene scene;
    scene.runner.lacks_member = true; // of two members, none can be removed
    scene.begins = [&](auto const& /*step*/) {
        scene.log(k_b, k_boot_step + log_line(11, "error", "{not_a_dets_file,\"/data/schema.DAT\"}") +
                           log_line(12, "error", "BOOT FAILED"));
    };
    bool asked = false;
    scene.waits = [&] { scene.runner.process(k_b, asked ? ProcessState::running : ProcessState::stopped); };
    scene.asked = [&] {
        asked = true;
        scene.clock.advance(1min);
        scene.runner.process(k_b, ProcessState::running);
        scene.log(k_b, k_boot_step + k_ready_step);
        scene.answer(k_a, {k_a, k_b});
        scene.answer(k_b, {k_a, k_b});
    };
    CHECK(scene.recover().done());
    CHECK(asked);
    CHECK(scene.done() == Lines{"rabbit@b: start", "rabbit@a: rabbitmq-queues rebalance quorum"});
}

TEST_CASE("a node that failed to boot is not waited for, though systemd starts it again", "[recover]")
{
    Scene scene;
    scene.begins = [&](auto const& /*step*/) {
        scene.log(k_b, k_boot_step + log_line(11, "error", "BOOT FAILED"));
        scene.runner.unseen = 2;
    };
    auto const outcome = scene.recover();
    REQUIRE(outcome.stuck);
    CHECK(outcome.stuck->node == k_b);
}

TEST_CASE("an interrupted recovery goes on where it was", "[recover]")
{
    Scene scene;
    scene.waits = [&] { scene.stop.request(); };
    CHECK_THROWS_AS(scene.recover(), base::Interrupted);
    auto const tried = recover::unfinished(scene.journal, scene.clock.wall());
    CHECK(tried.contains("start", k_b));
    CHECK(recover::unfinished({scene.history, "other", "recovery"}, scene.clock.wall()).steps.empty());
    CHECK(recover::unfinished(scene.journal, scene.clock.wall() + 2h).steps.empty());

    // It had been replaced when that one ended, or almost: what comes after that is not forgotten.
    Scene later;
    later.journal.write({.node = k_b, .to = "replace", .state = "begun"}, later.clock.wall());
    if (GENERATE(true, false)) {
        later.journal.write({.node = k_b, .to = "replace", .state = "done"}, later.clock.wall());
    }
    later.runner.lacks_member = true;
    later.runner.process(k_b, ProcessState::running);
    later.log(k_b, k_boot_step + k_ready_step);
    later.answer(k_a, {k_a, k_b});
    later.answer(k_b, {k_a, k_b});
    CHECK(later.recover().done());
    CHECK(later.done() ==
          Lines{"rabbit@b: rabbitmq-queues grow rabbit@b all --vhost-pattern ^(/)$ --queue-pattern ^(q)$",
                "rabbit@a: rabbitmq-queues rebalance quorum"});
}

TEST_CASE("what a node got since an interrupted recovery replaced it is lost only when agreed to", "[recover]")
{
    Scene scene;
    scene.runner.lacks_member = true; // of two members, none can be removed
    scene.serves_alone(k_b);
    scene.journal.write({.node = k_b, .to = "replace", .state = "done"}, scene.clock.wall());
    scene.agrees = false;
    auto const outcome = scene.recover();
    REQUIRE(outcome.not_agreed);
    CHECK(outcome.not_agreed->code == "join");
    CHECK(scene.done().empty());
}

TEST_CASE("a node that was started in a way of its own is not taken for dead", "[recover]")
{
    Scene scene;
    scene.answer(k_b, {k_a, k_b});
    auto const node = recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop);
    CHECK(node.serves);
    CHECK(node.process == ProcessState::running);
}

TEST_CASE("a container that is restarted while it is waited for has failed", "[recover]")
{
    Scene scene;
    scene.runner.lacks_member = true; // of two members, none can be removed
    scene.agrees = false;
    scene.runner.process(k_b, ProcessState::running);
    scene.runner.in_container(k_b, runner::Platform::docker);
    scene.runner.supervised(k_b, {.restarts = 7});
    scene.log(k_b, k_boot_step + log_line(11, "error", "{not_a_dets_file,\"/data/schema.DAT\"}") +
                       log_line(12, "error", "BOOT FAILED") +
                       log_line(40, "notice", "Logging: configured log handlers are now ACTIVE"));
    scene.waits = [&] { scene.runner.supervised(k_b, {.restarts = 8}); };
    CHECK(scene.recover().not_agreed.value().code == "replace");
}

TEST_CASE("a node that systemd keeps restarting is judged by its next boot", "[recover]")
{
    Scene scene;
    auto const backs_off = [&](std::string const& run) {
        scene.runner.supervised(k_b, {.supervisor = "systemd", .run = run, .backing_off = true});
        scene.runner.process(k_b, ProcessState::stopped);
    };
    auto const failure = [](double time) {
        return log_line(time, "notice", "Logging: configured log handlers are now ACTIVE") +
               log_line(time + 1, "error", "Error during startup: {error,bad_luck}");
    };
    backs_off("1");
    scene.log(k_b, failure(1));
    int waits = 0;
    SECTION("it fails again")
    {
        scene.waits = [&] {
            backs_off(++waits < 10 ? "1" : "2");
            scene.log(k_b, failure(1) + (waits < 10 ? "" : failure(20)));
        };
        CHECK_THAT(scene.recover().stuck.value().reason, Catch::Contains("bad_luck"));
        CHECK(waits == 10);
    }
    SECTION("the cause has been mended")
    {
        scene.waits = [&] {
            backs_off("1");
            if (++waits >= 10) {
                scene.runner.supervised(k_b, {.run = "2", .restarts = 1});
                scene.runner.process(k_b, ProcessState::running);
                scene.log(k_b, k_ready_step);
                scene.answer(k_a, {k_a, k_b});
                scene.answer(k_b, {k_a, k_b});
            }
        };
        CHECK_FALSE(scene.recover().stuck);
    }
}

TEST_CASE("alarms and nodes in maintenance are known from a node that serves", "[recover]")
{
    Scene scene;
    scene.runner.process(k_b, ProcessState::running);
    scene.runner.answer(k_b, k_status,
                        status_answer({k_a, k_b}, {k_a, k_b}, R"({"alarms": [["rabbit@a", "disk"]], "drained": ["rabbit@a"]})"));
    auto const node = recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop);
    CHECK(node.alarms == std::vector{recover::Alarm{k_a, "disk"}});
    CHECK(node.drained == Lines{k_a});
    // One that does not say it is not taken for free of both.
    scene.runner.answer(k_c, k_status, status_answer({k_c}, {k_c}, R"({"drained": null})"));
    CHECK_FALSE(recover::look_at(scene.runner, k_c, scene.clock.now() + 1min, scene.stop).serves);
}

TEST_CASE("why a node's tools tell nothing is kept, unless they say that it does not serve", "[recover]")
{
    auto const [said, kept] = GENERATE(table<base::Finished, std::string>(
        {{{1, "", "sudo: a password is required\n"}, "rabbitmqctl ended with 1: sudo: a password is required"},
         {status_answer({}, {}, R"({"boot_state": "booting"})"), ""}}));
    Scene scene;
    scene.runner.answer(k_b, k_status, said);
    scene.runner.process(k_b, ProcessState::running);
    auto const node = recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop);
    CHECK_FALSE(node.serves);
    CHECK(node.no_answer == kept);
}

TEST_CASE("what Mnesia goes by is there, is not there, or cannot be read", "[recover]")
{
    Scene scene;
    auto const look = [&] { return recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop); };
    CHECK_FALSE(look().outlived_by);
    CHECK(look().no_database.empty());
    auto const data = scene.runner.places(k_b, {}, scene.stop).data;
    scene.runner.file(k_b, data + "/nodes_running_at_shutdown", "[rabbit@b].\n");
    scene.runner.file(k_b, data + "/cluster_nodes.config", "{[rabbit@a,rabbit@b],[rabbit@a]}.\n");
    CHECK(look().outlived_by == Lines{k_b});
    CHECK(look().members == Lines{k_a, k_b});
    scene.runner.file(k_b, data + "/nodes_running_at_shutdown", "[rabbit@a].\n"); // for a while, when it starts
    CHECK(look().outlived_by == Lines{k_a, k_b});
    scene.runner.file(k_b, data + "-feature_flags", "[khepri_db,\n quorum_queue].\n"); // left of it, with Khepri
    CHECK_FALSE(look().outlived_by);
    scene.runner.denied(k_b, data + "/nodes_running_at_shutdown");
    CHECK_FALSE(look().outlived_by);
    CHECK_THAT(look().no_database, Catch::Contains("Permission denied"));
}

TEST_CASE("a stopped node is wiped if its data directory is seen to be missing or empty", "[recover]")
{
    Scene scene;
    auto const data = scene.runner.places(k_b, {}, scene.stop).data;
    auto const look = [&] { return recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop); };
    CHECK(look().has_data);
    SECTION("missing")
    {
        scene.runner.answer(k_b, "test -d " + data, base::Finished{.status = 1, .output = {}, .errors = {}});
        CHECK(recover::classify({}, look()).data == recover::Data::none);
    }
    SECTION("empty")
    {
        scene.runner.answer(k_b, "find " + data + "/. -maxdepth 0 -empty",
                            base::Finished{.status = 0, .output = data + "/.\n", .errors = {}});
        CHECK(recover::classify({}, look()).data == recover::Data::none);
    }
    SECTION("not checked")
    {
        scene.runner.answer(k_b, "test -d " + data, base::Error(base::ExitCode::timeout, "no answer in time"));
        CHECK(recover::classify({}, look()).data == recover::Data::unknown);
        CHECK(look().no_database == "no answer in time");
    }
}

TEST_CASE("recoveries exclude each other as soon as they have a node in common", "[recover]")
{
    TemporaryFolder const folder;
    auto const locks = procedure::lock_out_others(folder.path(), {"b:5672", "a:5672", "b:5672"});
    CHECK_THROWS_WITH(procedure::lock_out_others(folder.path(), {"c:5672", "b:5672"}),
                      "b:5672: another rmqha command is making changes there");
    CHECK_NOTHROW(procedure::lock_out_others(folder.path(), {"c:5672"}));
}

TEST_CASE("a node that serves is left alone, whatever its log ends with", "[recover]")
{
    auto const last = GENERATE("Successfully stopped RabbitMQ and its dependencies", "BOOT FAILED");
    Scene scene;
    scene.log(k_b, log_line(13, "error", last)); // it logs elsewhere since, or only errors
    scene.runner.process(k_b, ProcessState::running);
    scene.answer(k_a, {k_a, k_b});
    scene.answer(k_b, {k_a, k_b});
    CHECK(scene.recover().done());
    CHECK(scene.done().empty());
}

TEST_CASE("a node that runs says itself whether it was stopped or boots", "[recover]")
{
    auto const said = GENERATE("stopped", "booting");
    auto const log = GENERATE("", "Successfully stopped RabbitMQ and its dependencies");
    Scene scene;
    scene.log(k_b, log_line(13, "info", log));
    scene.runner.process(k_b, ProcessState::running);
    scene.runner.answer(k_b, k_status, status_answer({}, {}, fmt::format(R"({{"boot_state": "{}"}})", said)));
    auto const node = recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop);
    CHECK((node.life.state == recover::Life::State::stopped) == (said == std::string("stopped")));
}

TEST_CASE("a cookie is the same with the end of a line behind it", "[recover]")
{
    Scene scene;
    scene.runner.file(k_b, scene.runner.places(k_b, {}, scene.stop).cookie, "SECRET\r\n");
    CHECK(recover::look_at(scene.runner, k_b, scene.clock.now() + 1min, scene.stop).cookie == "SECRET");
}

TEST_CASE("a step that fails is tried again, and given up after three times", "[recover]")
{
    Scene scene;
    scene.runner.lacks_member = true; // of two members, none can be removed
    scene.serves_alone(k_b);
    scene.runner.answer(k_b, "rabbitmqctl stop_app", base::Finished{.status = 69, .output = {}, .errors = "not now\n"});
    int attempts = 0;
    scene.begins = [&](auto const& step) { attempts += step.code == "join" ? 1 : 0; };
    CHECK_THROWS_WITH(scene.recover(), Catch::Contains("not now"));
    CHECK(attempts == 3);
}

TEST_CASE("what does not come to an end by the deadline is told, with what it waited for", "[recover]")
{
    Scene scene;
    scene.log(k_b, k_boot_step);
    scene.runner.process(k_b, ProcessState::running);
    SECTION("it makes progress")
    {
        auto log = k_boot_step;
        scene.waits = [&] { scene.log(k_b, log += log_line(11, "info", std::string(log.size() / 1000, 'x'))); };
        CHECK_THROWS_WITH(scene.recover(), Catch::Contains("rabbit@b is starting"));
    }
    SECTION("it makes none, and is given up earlier")
    {
        CHECK(scene.recover().stuck.value().reason == "no progress for 3m: its boot does not end");
    }
}

TEST_CASE("a host that tells nothing at the deadline is not blamed, and what was begun is not forgotten", "[recover]")
{
    Scene scene;
    scene.waits = [&] {
        scene.clock.advance(10min);
        scene.runner.unreachable(k_b);
    };
    CHECK_THROWS_WITH(scene.recover(), Catch::Contains("not recovered in time"));
    CHECK(recover::unfinished(scene.journal, scene.clock.wall()).contains("start", k_b));
}
