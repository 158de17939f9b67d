#include "base/units.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

/// What the logs of the context's cluster tell since then; {} when that is nothing.
json diagnose(std::string const& context, std::string const& since)
{
    auto const answer =
        test::run_rmqha({"--context", context, "failover", "diagnose", "--since", since, "--format", "json"});
    INFO(answer.errors);
    REQUIRE((answer.status == 0 || answer.status == 1));
    auto told = json::parse(answer.output);
    CHECK(told.at("incident") == (answer.status == 1));
    return told;
}

bool has_cause(json const& told, std::string const& code, std::string const& node)
{
    auto const& causes = told.at("causes");
    return std::any_of(causes.begin(), causes.end(), [&](json const& cause) {
        auto const& nodes = cause.at("nodes");
        return cause.at("code") == code && std::find(nodes.begin(), nodes.end(), json(node)) != nodes.end();
    });
}

std::string now()
{
    return base::format_time(std::chrono::system_clock::now());
}

} // namespace

TEST_CASE("the logs of a cluster tell of a node that is killed, and then that it had died", "[cluster][main]")
{
    test::LiveCluster cluster;
    auto const since = now();
    std::string const node = "rabbit2@localhost";
    cluster.kill(2);
    // Its log ends; the others have lost it.
    json told;
    CHECK(test::wait_until(3min, [&] {
        told = diagnose(cluster.name(), since);
        return has_cause(told, "NODE-SILENT", node);
    }));
    INFO(told.dump(2));
    cluster.restart(2);
    CHECK(test::wait_until(3min, [&] {
        told = diagnose(cluster.name(), since);
        return has_cause(told, "NODE-DIED", node);
    }));
    INFO("after the restart " << told.dump(2));
    CHECK_FALSE(has_cause(told, "NODE-SILENT", node));
    CHECK_FALSE(has_cause(told, "NODE-STOPPED", node));
    CHECK_FALSE(has_cause(told, "NETWORK-PARTITION", node));
    CHECK(told.at("logs").size() == 3); // a node's output only adds to its log
    // Later on nothing of it is told.
    CHECK(test::wait_until(3min, [&] { return diagnose(cluster.name(), now()).at("causes").empty(); }));
}

TEST_CASE("the log of a node tells of its memory alarm and of an orderly stop", "[cluster]")
{
    test::LiveCluster cluster;
    auto const since = now();
    std::string const node = "rabbit1@localhost";
    cluster.tool(1, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.0001"});
    CHECK(test::wait_until(3min, [&] { return has_cause(diagnose(cluster.name(), since), "MEMORY-ALARM", node); }));
    cluster.tool(1, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.6"});
    CHECK(test::wait_until(3min, [&] {
        auto const told = diagnose(cluster.name(), since).at("causes").dump();
        return told.find("and still were") == std::string::npos &&
               told.find("after the first alarm") != std::string::npos;
    }));
    cluster.tool(1, {"rabbitmqctl", "stop_app"}); // in its own time: a restart kills what has not stopped within 30 s
    cluster.restart(1);
    auto const told = diagnose(cluster.name(), since);
    INFO(told.dump(2));
    CHECK(has_cause(told, "NODE-STOPPED", node));
    CHECK_FALSE(has_cause(told, "NODE-DIED", node));
}
