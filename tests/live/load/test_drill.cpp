#include "release/features.hpp"
#include "release/features.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/running_rmqha.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

struct Drilled {
    int status = 0;
    json report;
    std::string errors;
};

Drilled drill(test::LiveCluster const& cluster, std::vector<std::string> const& options)
{
    std::vector<std::string> argv{"--context", cluster.name(), "failover", "drill", "--format", "json"};
    argv.insert(argv.end(), options.begin(), options.end());
    auto const finished = test::run_rmqha(argv);
    return {finished.status, json::parse(finished.output, nullptr, false), finished.errors};
}

/// The same until something was lost, at most five times: a fault may hit a moment in which nothing is under way.
Drilled drill_with_losses(test::LiveCluster const& cluster, std::vector<std::string> const& options)
{
    Drilled drilled;
    for (int tries = 0; tries < 5 && drilled.status != 1; ++tries) {
        drilled = drill(cluster, options);
    }
    return drilled;
}

bool whole(test::LiveCluster const& cluster)
{
    return test::run_rmqha({"cluster", "status", "--name", cluster.name()}).status == 0;
}

/// The same in the end: a node that has just come back may take longer than the second it is given to answer.
bool gets_whole(test::LiveCluster const& cluster)
{
    return test::wait_until(3min, [&] { return whole(cluster); });
}

} // namespace

TEST_CASE("drills of every fault lose nothing of a quorum queue, and mend the cluster", "[cluster]")
{
    test::LiveCluster const cluster;
    auto const check = [&](std::vector<std::string> options, std::size_t rounds) {
        options.insert(options.end(), {"--hold", "1s", "--rate", "100"});
        auto const drilled = drill(cluster, options);
        INFO(drilled.report.dump() << drilled.errors);
        REQUIRE(drilled.report.is_object());
        CHECK(drilled.status == 0);
        CHECK(drilled.report.at("lost") == 0);
        CHECK(drilled.report.at("rounds").size() == rounds);
        for (auto const& round : drilled.report.at("rounds")) {
            CAPTURE(round.at("fault"));
            CHECK(round.at("confirmed") > 0);
            CHECK(round.at("received") == round.at("confirmed"));
            CHECK(round.at("publishers").size() == 3);
        }
        return drilled.report.at("rounds").at(0);
    };
    auto const all = test::run_rmqha({"--context", cluster.name(), "failover", "drill", "--fault", "all", "--dry-run"});
    CHECK_THAT(all.output,
               Contains("kill, pause, stop-app, restart, partition, close-connections, memory-alarm, drain"));
    // RabbitMQ 3.10 serves nobody while the leader is paused: publishers wait for as long as they are given.
    check({"--fault", "pause", "--patience", "10s"}, 1);
    auto kill = check({"--fault", "kill,stop-app,restart,partition,close-connections,memory-alarm,drain"}, 7);
    CHECK(kill.at("fault") == "kill");
    // Who leads is asked once before the fault: a busy broker may not answer in time, and then nobody is seen to move.
    for (int tries = 0; tries < 3 && kill.at("leader_moved_ms").is_null(); ++tries) {
        kill = drill(cluster, {"--fault", "kill", "--hold", "1s", "--rate", "100"}).report.at("rounds").at(0);
    }
    CHECK(kill.at("leader_moved_ms") > 0);
    CHECK(kill.at("downtime_ms") > 0);
    CHECK(std::ranges::any_of(kill.at("publishers"), [](json const& one) { return one.at("back_ms").is_number(); }));
    CHECK(gets_whole(cluster));
}

TEST_CASE("a drill reports what a transient queue lost with its node", "[cluster][main]")
{
    test::LiveCluster const cluster;
    auto const drilled = drill(
        cluster, {"--queue-type", "classic", "--transient", "--late-consumers", "--hold", "1s", "--patience", "5s"});
    INFO(drilled.report.dump() << drilled.errors);
    if (drilled.status == 69) {
        REQUIRE(release::has(cluster.version(), release::Feature::denies_deprecated_features));
        CHECK_THAT(drilled.errors, Catch::Contains("transient_nonexcl_queues") && Catch::Contains("omit --transient"));
        test::skip("this broker refuses transient queues");
        return;
    }
    CHECK(drilled.status == 1);
    CHECK(drilled.report.at("lost") > 0);
    CHECK(drilled.report.at("passed") == false);
    CHECK(gets_whole(cluster));
}

TEST_CASE("a drill reports what was lost for want of confirms", "[cluster][once]")
{
    test::LiveCluster const cluster;
    auto const drilled =
        drill_with_losses(cluster, {"--no-confirm", "--rate", "100000", "--size", "1000", "--hold", "1s"});
    INFO(drilled.errors);
    REQUIRE(drilled.report.is_object());
    CHECK(drilled.status == 1);
    CHECK(drilled.report.at("lost") > 0);
}

TEST_CASE("a drill reports what RabbitMQ 3 confirms and drops while a classic queue's node is dead", "[cluster]")
{
    test::LiveCluster const cluster;
    std::vector<std::string> const options{"--queue-type", "classic", "--no-mandatory", "--hold", "3s",
                                           "--patience",   "10s"};
    bool const drops = release::has(cluster.version(), release::Feature::drops_for_unavailable_queues);
    auto const drilled = drops ? drill_with_losses(cluster, options) : drill(cluster, options);
    INFO(drilled.report.dump() << drilled.errors);
    REQUIRE(drilled.report.is_object());
    if (drops) {
        CHECK(drilled.status == 1);
        CHECK(drilled.report.at("lost") > 0);
    } else {
        CHECK(drilled.report.at("lost") == 0);
    }
}

TEST_CASE("an interrupted drill mends the cluster first", "[cluster][once]")
{
    struct End {
        int signal;
        int status;
        char const* fault;
    };
    auto const end = GENERATE(End{SIGINT, 130, "stop-app"}, End{SIGHUP, 129, "pause"});
    INFO("signal " << end.signal);
    test::LiveCluster const cluster;
    test::TemporaryFolder const folder;
    test::RunningRmqha drilling(
        {"--context", cluster.name(), "failover", "drill", "--fault", end.fault, "--hold", "1h"}, folder.path(),
        {"env", "--default-signal=HUP"}); // the tests may run under nohup
    REQUIRE(test::wait_until(3min, [&] { return !whole(cluster); }));
    drilling.signal(end.signal);
    auto const status = drilling.wait(5min);
    INFO(drilling.errors());
    CHECK(status == end.status);
    CHECK_THAT(drilling.errors(), Contains("repairing the cluster; a second interrupt leaves it broken"));
    CHECK(gets_whole(cluster));
    CHECK(test::wait_until(3min, [&] { // a node that has just come back may still list it
        auto const listed = test::run_rmqha({"--context", cluster.name(), "queue", "list"});
        return listed.status == 0 && listed.output.find("rmqha.drill.") == std::string::npos;
    }));
}

TEST_CASE("a drill that is interrupted twice names what it leaves behind", "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryVhost const vhost(cluster); // takes the queue with it
    test::TemporaryFolder const folder;
    test::RunningRmqha drilling(
        {"--context", cluster.name(), "--vhost", vhost.name(), "failover", "drill", "--on", "rabbit1", "--hold", "1h"},
        folder.path());
    REQUIRE(test::wait_until(3min, [&] { return !whole(cluster); }));
    drilling.signal(SIGINT);
    REQUIRE(test::wait_until(1min, [&] { return drilling.errors().find("a second interrupt") != std::string::npos; }));
    CHECK(test::wait_until(1min, [&] {
        drilling.signal(SIGINT);
        return drilling.status().has_value();
    }));
    cluster.restart(1);
    CHECK(drilling.status() == 130);
    CHECK_THAT(drilling.errors(), Contains("was left broken by kill; restart it") && Contains("queue \"rmqha.drill.") &&
                                      Contains("was left behind; delete it"));
}

TEST_CASE("a drill ends at its deadline, and mends the cluster first", "[cluster][once]")
{
    test::LiveCluster const cluster;
    auto const drilled = drill(cluster, {"--fault", "pause", "--deadline", "20s", "--hold", "1h"});
    CHECK(drilled.status == 75);
    CHECK_THAT(drilled.errors, Contains("the deadline passed"));
    CHECK(gets_whole(cluster));
}

TEST_CASE("a drill waits for a node that none of its commands mends, and no other begins meanwhile", "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    auto const begun = folder / "begun";
    auto const killed = folder / "killed";
    test::RunningRmqha drilling(
        {"--context", cluster.name(), "failover", "drill", "--hold", "1s", "--exec",
         "touch " + begun.string() + "; until test -e " + killed.string() + "; do sleep 0.1; done"},
        folder.path());
    REQUIRE(test::wait_until(3min, [&] { return std::filesystem::exists(begun); }));
    cluster.kill(1);
    std::ofstream(killed) << "";
    auto const another = drill(cluster, {"--hold", "1s"});
    CHECK(another.status == 69);
    CHECK_THAT(another.errors, Contains("not injecting another fault: rabbit"));
    CHECK_FALSE(drilling.wait(1s)); // that took half a minute: else it would be over long before
    cluster.restart(1);
    CHECK(drilling.wait(5min) == 0);
    INFO(drilling.errors());
    CHECK(whole(cluster));
}

TEST_CASE("a drill breaks and mends with commands of one's own, after a yes", "[cluster][once]")
{
    test::LiveCluster const cluster;
    test::TemporaryFolder const folder;
    auto const log = (folder / "log").string();
    auto const page = (folder / "drill.html").string();
    // Named by its nodes: rmqha does not know that they are its own.
    std::vector<std::string> options{"--exec",      "echo broke $RMQHA_DRILL_NODE >>" + log,
                                     "--exec-mend", "echo mended >>" + log,
                                     "--on",        "n1",
                                     "--hold",      "1s",
                                     "--report",    page};
    std::vector<std::string> argv{"failover", "drill", "--user", cluster.credentials().user};
    for (auto const& node : cluster.nodes()) {
        argv.insert(argv.end(),
                    {"--node", config::label(node) + ",management=" + std::to_string(node.management_port)});
    }
    argv.insert(argv.end(), options.begin(), options.end());
    std::vector<std::string> const secret{"RMQHA_PASSWORD=" + cluster.credentials().password};
    auto const unasked = test::run_rmqha(argv, secret);
    CHECK(unasked.status == 64);
    CHECK_THAT(unasked.errors, Contains("cannot ask for confirmation"));
    argv.emplace_back("--yes");
    auto const drilled = test::run_rmqha(argv, secret);
    INFO(drilled.errors);
    CHECK(drilled.status == 0);
    std::stringstream said;
    said << std::ifstream(log).rdbuf();
    CHECK(said.str() == "broke n1\nmended\n");
    said.str("");
    said << std::ifstream(page).rdbuf();
    CHECK_THAT(said.str(), Contains("Round 1: exec of n1"));
}
