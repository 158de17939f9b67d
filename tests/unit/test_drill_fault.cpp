#include "drill/fault.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_runner.hpp"
#include "support/manual_clock.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using drill::FaultKind;
using Words = std::vector<std::string>;

namespace {

/// Stops nodes late, if told so: the one who waits for that is interrupted first.
class LateRunner final : public test::FakeRunner {
public:
    void act(std::string const& node, runner::Act act, base::TimePoint deadline, base::Stop const& stop) override
    {
        FakeRunner::act(node, act, deadline, stop);
        if (std::exchange(late, false)) {
            process(node, runner::ProcessState::running);
            throw base::Interrupted{};
        }
    }
    bool late = false;
};

struct Scene {
    LateRunner runner;
    test::ManualClock clock;
    base::Stop stop;
    std::size_t late = 0; ///< how often the cluster is not whole in time yet
    Words awaited;

    std::unique_ptr<drill::Fault> fault(FaultKind kind)
    {
        return drill::make_group_fault(kind, {"r@a"},
                                      {.runner = runner,
                                       .nodes = {"r@a", "r@b", "r@c"},
                                       .await =
                                           [this](Words const& nodes, auto) {
                                               awaited.push_back(nodes.size() == 3 ? "all" : nodes.at(0));
                                               if (nodes.size() == 3 && late > 0) {
                                                   --late;
                                                   throw base::Error(base::ExitCode::unavailable, "not whole");
                                               }
                                           },
                                       .clock = clock,
                                       .stop = stop});
    }
    Words broken_and_mended(FaultKind kind)
    {
        auto const one = fault(kind);
        one->begin();
        one->mend();
        one->mend(); // once is enough
        return runner.done();
    }
};

} // namespace

TEST_CASE("what a fault does to a node is undone, by its own opposite", "[drill]")
{
    CHECK(Scene().broken_and_mended(FaultKind::kill) == Words{"r@a: kill", "r@a: start"});
    CHECK(Scene().broken_and_mended(FaultKind::pause) == Words{"r@a: pause", "r@a: resume"});
    CHECK(Scene().broken_and_mended(FaultKind::restart) == Words{"r@a: stop", "r@a: start"});
    CHECK(Scene().broken_and_mended(FaultKind::stop_app) ==
          Words{"r@a: rabbitmqctl stop_app", "r@a: rabbitmqctl start_app"});
    CHECK(Scene().broken_and_mended(FaultKind::drain) ==
          Words{"r@a: rabbitmq-upgrade drain", "r@a: rabbitmq-upgrade revive"});
}

TEST_CASE("the memory watermark is put back as it was, relative or absolute", "[drill]")
{
    std::string const asked = "rabbitmqctl eval vm_memory_monitor:get_vm_memory_high_watermark().";
    std::string const alarmed = "rabbitmqctl eval lists:keymember({resource_limit, memory, node()}, 1, "
                                "rabbit_alarm:get_alarms()).";
    for (auto const& [told, back] : {std::pair("0.6\n", "0.6"),
                                     {"{absolute,1000000}\n", "absolute 1000000"},
                                     {"{absolute,\"2GB\"}\n", "absolute 2GB"}}) {
        Scene scene;
        scene.runner.answer("r@a", asked, base::Finished{0, told, {}});
        scene.runner.answer("r@a", alarmed, base::Finished{0, "true\n", {}});
        scene.runner.answer("r@a", alarmed, base::Finished{0, "false\n", {}});
        auto const done = scene.broken_and_mended(FaultKind::memory_alarm);
        REQUIRE(done.size() == 5);
        CHECK(done[2] == std::string("r@a: rabbitmqctl set_vm_memory_high_watermark ") + back);
        CHECK(done[4] == "r@a: " + alarmed); // until it has ended
    }
}

TEST_CASE("an alarm that does not end is told", "[drill]")
{
    Scene scene;
    scene.runner.answer("r@a", "rabbitmqctl eval vm_memory_monitor:get_vm_memory_high_watermark().",
                        base::Finished{0, "0.4\n", {}});
    scene.runner.answer("r@a",
                        "rabbitmqctl eval lists:keymember({resource_limit, memory, node()}, 1, "
                        "rabbit_alarm:get_alarms()).",
                        base::Finished{0, "true\n", {}});
    CHECK_THROWS_WITH(scene.broken_and_mended(FaultKind::memory_alarm), "r@a: its memory alarm does not clear");
}

TEST_CASE("a node whose restart was interrupted is not left stopped", "[drill]")
{
    Scene scene;
    scene.runner.late = true;
    auto const fault = scene.fault(FaultKind::restart);
    CHECK_THROWS_AS(fault->begin(), base::Interrupted);
    fault->mend();
    CHECK(scene.runner.done() == Words{"r@a: stop", "r@a: stop", "r@a: start"});
}

TEST_CASE("a fault that takes too long could not be made: no deadline of the command has passed", "[drill]")
{
    Scene scene;
    scene.runner.answer("r@a", "rabbitmqctl stop_app", base::Error(base::ExitCode::timeout, "did not end in time"));
    auto const error = test::error_of([&] { scene.fault(FaultKind::stop_app)->begin(); });
    CHECK(error.code() == base::ExitCode::unavailable);
}

TEST_CASE("nodes that do not find each other again start afresh, all but one", "[drill]")
{
    Scene scene;
    scene.late = 1;
    auto const done = scene.broken_and_mended(FaultKind::pause);
    REQUIRE(done.size() == 7);
    CHECK_THAT(done[2], Catch::StartsWith("r@a: rabbitmqctl eval") &&
                            Catch::EndsWith("net_kernel:connect_node(N) || N <- Peers]. -- r@b,r@c"));
    CHECK(Words(done.begin() + 3, done.end()) == Words{"r@a: stop", "r@a: start", "r@c: stop", "r@c: start"});
    CHECK(scene.awaited == Words{"all", "r@a", "r@c", "all"});
}

TEST_CASE("what could not be mended is mended when it is tried again", "[drill]")
{
    Scene scene;
    auto const fault = scene.fault(FaultKind::kill);
    fault->begin();
    scene.late = 2; // the cluster is whole neither by itself nor after a restart
    CHECK_THROWS_WITH(fault->mend(), "not whole");
    scene.awaited.clear();
    fault->mend();
    CHECK(scene.awaited == Words{"r@a", "all"});
    fault->mend();
    CHECK(scene.awaited.size() == 2);
}

TEST_CASE("a drill with one's own commands waits for a whole cluster, once, also when none of them mends", "[drill]")
{
    Scene scene;
    int waited = 0;
    auto const fault =
        drill::make_own_fault({.begin = "true", .mend = {}, .node = "r@a"}, scene.clock, scene.stop, [&] {
            ++waited;
            throw base::Error(base::ExitCode::unavailable, "not whole");
        });
    fault->begin();
    CHECK_THROWS_WITH(fault->mend(), "not whole");
    fault->mend();
    CHECK(waited == 1);
}

TEST_CASE("a fault that fails halfway is mended all the same, also after a stop", "[drill]")
{
    Scene scene;
    scene.runner.answer("r@a", "rabbitmqctl stop_app", base::Finished{69, {}, "Error: no\n"});
    auto const fault = scene.fault(FaultKind::stop_app);
    CHECK_THROWS_WITH(fault->begin(), "r@a: rabbitmqctl stop_app ended with 69: no");
    scene.stop.request();
    fault->mend();
    CHECK(scene.runner.done().back() == "r@a: rabbitmqctl start_app");
    CHECK(scene.awaited == Words{"r@a", "all"});
}
