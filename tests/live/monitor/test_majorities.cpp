// What rmqha says of the stream coordinator, of Khepri and of quorum queues, where the broker's lists mislead.
#include "monitored.hpp"

#include "release/features.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"
#include "support/skip.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

using namespace rmqha;

namespace {

void declare_replicated(test::LiveCluster& cluster, std::string const& vhost, std::string const& type)
{
    auto const made =
        cluster.manage(1, "PUT", fmt::format("/api/queues/{}/{}", vhost, type),
                       fmt::format(R"({{"durable": true, "arguments": {{"x-queue-type": "{}"}}}})", type));
    REQUIRE(made.status == 201);
}

void act_on_coordinator(test::LiveCluster& cluster, int node, std::string const& function)
{
    cluster.tool(node,
                 {"rabbitmqctl", "eval", "ra:" + function + "(coordination, {rabbit_stream_coordinator, node()})."});
}

bool every_node_can_stop(test::LiveCluster const& cluster)
{
    return test::wait_until(std::chrono::minutes(3), [&] {
        return test::run_rmqha({"--context", cluster.name(), "failover", "can-stop"}).status == 0;
    });
}

} // namespace

TEST_CASE("members of the stream coordinator that have stopped on running nodes are found", "[cluster]")
{
    test::Monitored monitored;
    auto& cluster = monitored.cluster;
    if (!release::has(cluster.version(), release::Feature::stream_coordinator_memory)) {
        test::skip("this RabbitMQ does not report the stream coordinator");
        return;
    }
    test::TemporaryVhost const vhost(cluster);
    declare_replicated(cluster, vhost.name(), "stream");
    REQUIRE(monitored.until({"check", "queues", "replicas"}, 0, "OK"));
    act_on_coordinator(cluster, 3, "stop_server");
    CHECK(monitored.until({"check", "queues", "replicas"}, 1, "STREAM-COORDINATOR-MISSING"));
    act_on_coordinator(cluster, 2, "stop_server");
    CHECK(monitored.until({"check", "queues"}, 2, "the stream coordinator has no majority"));
    act_on_coordinator(cluster, 2, "restart_server");
    act_on_coordinator(cluster, 3, "restart_server");
    CHECK(monitored.until({"check", "queues", "replicas"}, 0, "OK"));

    cluster.kill(3); // the two that are left report their members, so nothing is unknown
    monitored.json_until([](auto const& status) {
        return test::has(status, "QUEUE-CRITICAL", "WARNING") && !test::has(status, "QUEUE-DOWN", "UNKNOWN");
    });
}

TEST_CASE("Khepri without a majority is named", "[cluster]")
{
    test::Monitored monitored;
    if (!monitored.cluster.uses_khepri()) {
        test::skip("the metadata store is Mnesia");
        return;
    }
    monitored.cluster.kill(2);
    monitored.cluster.kill(3);
    CHECK(monitored.until({"check", "METADATA-NO-MAJORITY"}, 2, "only 1 of 3 nodes"));
}

TEST_CASE("a quorum queue that works in a partition of Mnesia is not called down", "[cluster]")
{
    test::Monitored monitored;
    auto& cluster = monitored.cluster;
    if (cluster.uses_khepri()) {
        test::skip("Khepri has no lasting partitions");
        return;
    }
    test::TemporaryVhost const vhost(cluster);
    declare_replicated(cluster, vhost.name(), "quorum");
    test::Isolated isolated(cluster, 3);
    isolated.reconnect();
    monitored.json_until([](auto const& status) {
        return test::has(status, "PARTITION", "CRITICAL") && !test::has(status, "QUEUE-DOWN", "CRITICAL") &&
               !test::has(status, "QUEUE-CRITICAL", "WARNING");
    });
    auto const node = fmt::format("127.0.0.1:{}", cluster.node(3).port);
    CHECK(test::run_rmqha({"--context", cluster.name(), "--node", node, "--vhost", vhost.name(), "publish", "-r",
                           "quorum", "x", "--deadline", "2m"})
              .status == 0);
}

TEST_CASE("queues from RabbitMQ 3.13, which have no Raft metrics on 4.2, let each node stop", "[own][once]")
{
    test::OwnCluster const own(test::server_of("3.13"), {"--nodes", "3"});
    test::Monitored monitored(own.name());
    auto& cluster = monitored.cluster;
    declare_replicated(cluster, "%2F", "quorum");
    declare_replicated(cluster, "%2F", "stream");
    REQUIRE(every_node_can_stop(cluster));
    own.install(test::server_of("4.2"));
    for (int const node : {1, 2, 3}) {
        CAPTURE(node);
        cluster.restart(node);
        REQUIRE(every_node_can_stop(cluster));
    }
    CHECK(monitored.until({"check", "queues", "replicas", "--replica-lag-max", "1000"}, 0, "OK"));
    act_on_coordinator(cluster, 3, "stop_server");
    CHECK(monitored.until({"check", "replicas"}, 1, "STREAM-COORDINATOR-MISSING"));
}
