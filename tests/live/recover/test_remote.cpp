// Nodes that only ssh leads to are broken, mended, recovered, repaired and read like those of a local cluster.
#include "live/remote_hosts.hpp"

#include "local/manifest.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

struct Remote {
    test::LiveCluster cluster;
    test::RemoteHosts hosts{{local::require_manifest(cluster.name())}};

    base::Finished rmqha(std::vector<std::string> const& arguments) const
    {
        auto argv = hosts.options();
        argv.insert(argv.end(), arguments.begin(), arguments.end());
        return test::run_rmqha(argv);
    }
};

} // namespace

TEST_CASE("a cluster on other hosts is drilled, recovered and diagnosed by ssh", "[cluster][once]")
{
    Remote remote;
    auto const asked = remote.rmqha({"failover", "drill", "--fault", "kill"});
    CHECK(asked.status == 64);
    CHECK_THAT(asked.errors, Contains("cannot ask for confirmation"));

    // Of a follower: the queue goes on, and nobody waits for longer than it takes to find another node.
    auto const drilled = remote.rmqha({"failover", "drill", "--fault", "kill,pause", "--on", "follower", "--hold", "1s",
                                       "--rate", "100", "--yes", "--format", "json"});
    INFO(drilled.output << drilled.errors);
    REQUIRE(drilled.status == 0);
    auto const report = json::parse(drilled.output);
    CHECK(report.at("lost") == 0);
    CHECK(report.at("rounds").size() == 2);
    CHECK(test::wait_until(3min, [&] { // a node that has just come back may not answer in time
        return test::run_rmqha({"cluster", "status", "--name", remote.cluster.name()}).status == 0;
    }));

    remote.cluster.kill(2);
    auto const recovered =
        remote.rmqha({"failover", "recover", "rabbit2", "--no-rebalance", "--yes", "--format", "json"});
    INFO(recovered.output << recovered.errors);
    REQUIRE(recovered.status == 0);
    auto const steps = json::parse(recovered.output).at("steps");
    REQUIRE(steps.size() == 1);
    CHECK(steps.at(0).at("step") == "start");
    CHECK_THAT(steps.at(0).at("commands").dump(), Contains("mq2") && Contains("systemctl start"));

    auto const told = remote.rmqha({"failover", "diagnose", "--since", "1h", "--format", "json"});
    INFO(told.output << told.errors);
    REQUIRE(told.status == 1);
    auto const diagnosis = json::parse(told.output);
    CHECK(diagnosis.at("logs").size() == 3);
    CHECK_THAT(diagnosis.at("causes").dump(), Contains("NODE-DIED"));
}

TEST_CASE("a queue is repaired by ssh where only the broker's tools can do that", "[live]")
{
    Remote remote;
    test::TemporaryVhost const vhost(remote.cluster);
    auto const made = remote.cluster.manage(
        1, "PUT", "/api/queues/" + vhost.name() + "/one",
        R"({"durable": true, "arguments": {"x-queue-type": "quorum", "x-quorum-initial-group-size": 1}})");
    REQUIRE(made.status == 201);
    auto const repaired = remote.rmqha({"--vhost", vhost.name(), "queue", "repair", "one", "--yes"});
    INFO(repaired.output << repaired.errors);
    CHECK(repaired.status == 0);
    CHECK_THAT(remote.rmqha({"--vhost", vhost.name(), "queue", "repair", "one"}).output,
               Contains("no members are missing"));
}
