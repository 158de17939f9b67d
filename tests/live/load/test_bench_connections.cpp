#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>
#include <signal.h>

#include <fstream>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

TEST_CASE("connections of a node that dies are all back, and counted right", "[cluster]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    test::RunningRmqha running({"--context", cluster.name(), "--format", "json", "bench", "connections", "-c", "300",
                                "--churn", "10", "--hold", "1h"},
                               folder.path());
    auto const await = [&](char const* what) {
        bool const told = test::wait_until(
            5min, [&] { return running.errors().find(what) != std::string::npos || running.status(); });
        INFO(running.errors());
        REQUIRE(told);
        REQUIRE_FALSE(running.status());
    };
    await("300 connections are open");
    cluster.kill(1);
    await("all connections are open again");
    running.signal(SIGINT);
    REQUIRE(running.wait(5min) == 130);

    std::ifstream file(folder / "out");
    auto const result = json::parse(file);
    CAPTURE(result.dump(2));
    CHECK(result.at("opened") == 300);
    CHECK(result.at("missing") == 0);
    CHECK(result.at("longest_missing_ms") > 0);
    std::uint64_t open = 0;
    std::uint64_t opened = 0;
    std::uint64_t lost = 0;
    for (auto const& node : result.at("nodes")) {
        open += node.at("open").get<std::uint64_t>();
        opened += node.at("opened").get<std::uint64_t>();
        lost += node.at("lost").get<std::uint64_t>();
        bool const dead = node.at("node") == config::label(cluster.node(1));
        CHECK((node.at("open") == 0) == dead);
        CHECK((node.at("lost") == 0) == !dead);
    }
    CHECK(result.at("lost") == lost);
    CHECK(lost > 0);
    CHECK(result.at("open") == open);
    CHECK(opened == open + lost + result.at("closed").get<std::uint64_t>());
    auto const& memory = result.at("memory"); // after a stop the nodes have no more than 2 s to tell it
    CHECK((memory.at("nodes").size() == 2 || memory.at("problem") != ""));
}

TEST_CASE("what connections cost each node is told", "[live]")
{
    test::LiveCluster const cluster;
    base::Finished ended;
    bool const told = test::wait_until(3min, [&] { // a busy node may not count its memory in time
        ended = test::run_rmqha(
            {"--context", cluster.name(), "--format", "json", "bench", "connections", "-c", "3", "--hold", "0s"});
        auto const result = json::parse(ended.output, nullptr, false);
        return result.is_object() && result.at("memory").at("nodes").size() == 3;
    });
    INFO(ended.output << ended.errors);
    CHECK(told);
}

TEST_CASE("what the vhost's limit refuses is told, and the rest held", "[live]")
{
    test::LiveCluster cluster;
    test::TemporaryVhost const vhost(cluster);
    REQUIRE(
        cluster.manage(1, "PUT", "/api/vhost-limits/" + vhost.name() + "/max-connections", R"({"value": 20})").status ==
        204);
    auto const ended = test::run_rmqha({"--context", cluster.name(), "--vhost", vhost.name(), "--format", "json",
                                        "bench", "connections", "-c", "200", "--parallel", "1", "--hold", "0s"});
    INFO(ended.errors);
    CHECK(ended.status == 3);
    auto const result = json::parse(ended.output);
    CHECK(result.at("opened") >= 20); // the broker counts a connection a moment after it has opened it
    CHECK(result.at("opened") < 40);
    CHECK(result.at("open") == result.at("opened"));
    REQUIRE(!result.at("failures").empty());
    CHECK(result.at("failures").at(0).at("reason").get<std::string>().find("connection limit (20)") !=
          std::string::npos);
}
