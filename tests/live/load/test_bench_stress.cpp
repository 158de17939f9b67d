#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>

#include <csignal>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

TEST_CASE("a long load loses nothing while nodes are killed, and tells what was used", "[cluster][once]")
{
    test::LiveCluster cluster;
    // The node is whole again before the end is accounted for, however long that takes.
    auto const done = test::run_rmqha(
        {"--context",    cluster.name(), "bench",   "stress", "-x",       "2",       "--consumers",   "2",
         "--rate",       "200",          "-d",      "20s",    "--fault",  "kill",    "--fault-every", "5s",
         "--fault-hold", "2s",           "--drain", "4m",     "--assert", "lost==0", "--format",      "json"});
    INFO(done.errors << done.output);
    REQUIRE(done.status == 0);
    auto const report = json::parse(done.output);
    CHECK(report.at("account").at("lost") == 0);
    CHECK(report.at("account").at("left") == 0);
    REQUIRE(!report.at("faults").empty());
    CHECK(report.at("faults")[0].at("fault") == "kill");
    CHECK(report.at("usage").size() >= 4); // memory and descriptors of the client, and of whichever nodes could tell
}

TEST_CASE("a load with faults that is interrupted twice names the node it leaves broken", "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryVhost const vhost(cluster); // takes the queue with it
    test::TemporaryFolder const folder;
    test::RunningRmqha loading({"--context", cluster.name(), "--vhost", vhost.name(), "bench", "stress", "--rate",
                                "100", "-d", "2h", "--fault", "kill", "--fault-every", "5s", "--fault-hold", "1h"},
                               folder.path());
    auto const said = [&](char const* text) { return loading.errors().find(text) != std::string::npos; };
    REQUIRE(test::wait_until(3min, [&] { return said("kill of "); }));
    loading.signal(SIGINT);
    REQUIRE(test::wait_until(2min, [&] { return said("repairing the cluster; a second interrupt leaves it broken"); }));
    CHECK(test::wait_until(1min, [&] {
        loading.signal(SIGINT);
        return loading.status().has_value();
    }));
    test::LiveCluster const whole_again;
    CHECK(loading.status() == 130);
    CHECK_THAT(loading.errors(), Catch::Contains("was left broken by kill; restart it"));
}

TEST_CASE("a load breaks nothing more once somebody else has stopped a node", "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    test::RunningRmqha loading({"--context", cluster.name(), "bench", "stress", "--rate", "100", "-d", "2h", "--fault",
                                "close-connections", "--fault-every", "8s", "--fault-hold", "1s"},
                               folder.path());
    auto const said = [&](char const* text) { return loading.errors().find(text) != std::string::npos; };
    REQUIRE(test::wait_until(5min, [&] { return said("healthy again after"); }));
    cluster.kill(1); // long before the next fault
    CHECK(test::wait_until(5min, [&] { return said("no more faults:"); }));
    cluster.restore();
    loading.signal(SIGINT);
    CHECK(loading.wait(5min) == 130);
    INFO(loading.errors());
    CHECK(loading.errors().rfind("close-connections of") == loading.errors().find("close-connections of"));
}

TEST_CASE("a load that is done before the first fault has not passed", "[live][once]")
{
    test::LiveCluster const cluster;
    auto const done = test::run_rmqha({"--context", cluster.name(), "bench", "stress", "--count", "10", "--fault",
                                       "close-connections", "--fault-every", "1h"});
    INFO(done.errors << done.output);
    CHECK(done.status == 1);
    CHECK_THAT(done.errors, Catch::Contains("the load ended before the first fault"));
}
