// Remedies of common findings, typed as they stand: each must end its finding.
#include "monitored.hpp"

#include "base/process.hpp"
#include "base/stop.hpp"
#include "support/catch.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;
using test::Monitored;

namespace {

/// The finding of this code, about this object unless that is empty; null when there is none.
json finding_in(json const& status, std::string const& code, std::string const& object)
{
    for (json const& finding : status.at("findings")) {
        if (finding.at("code") == code && (object.empty() || finding.at("object") == object)) {
            return finding;
        }
    }
    return {};
}

/// The first command of a remedy: it may have a condition before it, and an alternative behind.
std::string command_in(std::string const& remedy)
{
    auto const begin = remedy.find("rmqha ");
    REQUIRE(begin != std::string::npos);
    return remedy.substr(begin, remedy.find(';', begin) - begin);
}

/// A shell in which "rmqha" is the program under test, of somebody who says yes.
base::Finished type(std::string const& command)
{
    base::Stop const never;
    std::string const program = test::rmqha_binary();
    auto const path = fmt::format("PATH={}:/usr/bin:/bin", program.substr(0, program.rfind('/')));
    return base::run({.argv = {"sh", "-c", command}, .environment = {"RMQHA_YES=true", path}},
                     std::chrono::steady_clock::now() + 10min, never);
}

/// Waits for the finding and does what its remedy says, until it is no more. Once may not be enough where nodes are
/// only coming up.
void follow(Monitored const& monitored, std::string const& code, std::string const& object = {},
            Monitored::Words const& options = {})
{
    CAPTURE(code);
    auto const status =
        monitored.json_until([&](json const& now) { return !finding_in(now, code, object).is_null(); }, options);
    auto const command = command_in(finding_in(status, code, object).at("remedy").get<std::string>());
    CAPTURE(command);
    base::Finished typed;
    CHECK(test::wait_until(5min, [&] {
        typed = type(command);
        return typed.status == 0;
    }));
    INFO(typed.output << typed.errors);
    monitored.json_until([&](json const& now) { return finding_in(now, code, object).is_null(); }, options);
}

/// A queue of the type, declared at the first node.
std::string declare(Monitored& monitored, test::TemporaryVhost const& vhost, std::string const& type)
{
    auto const made =
        monitored.cluster.manage(1, "PUT", fmt::format("/api/queues/{}/{}", vhost.name(), type),
                                 fmt::format(R"({{"durable": true, "arguments": {{"x-queue-type": "{}"}}}})", type));
    REQUIRE(made.status == 201);
    return fmt::format(R"(queue "{}" in vhost "{}")", type, vhost.name());
}

} // namespace

TEST_CASE("remedies for queues that lack replicas, typed as they stand, give them back", "[cluster]")
{
    Monitored monitored;
    auto& cluster = monitored.cluster;
    test::TemporaryVhost const vhost(cluster);
    auto const quorum = declare(monitored, vhost, "quorum");
    cluster.tool(1, {"rabbitmq-queues", "delete_member", "--vhost", vhost.name(), "quorum", "rabbit3@localhost"});
    follow(monitored, "QUEUE-UNDER-REPLICATED", quorum, {"--replicas", "3"});

    if (cluster.version().starts_with("3.")) {
        declare(monitored, vhost, "classic");
        REQUIRE(test::run_rmqha({"--context", cluster.name(), "--vhost", vhost.name(), "publish", "-r", "classic", "x"})
                    .status == 0);
        cluster.manage(1, "PUT", "/api/policies/" + vhost.name() + "/mirrored",
                       R"({"pattern": "classic", "definition": {"ha-mode": "all", "ha-sync-mode": "manual"}})");
        follow(monitored, "MIRROR-UNSYNCED");
    }
    if (!cluster.version().starts_with("3.8.") &&
        !cluster.version().starts_with("3.10.")) { // they do not list replicas
        auto const stream = declare(monitored, vhost, "stream");
        for (auto const* const node : {"rabbit2@localhost", "rabbit3@localhost"}) {
            cluster.tool(1, {"rabbitmq-streams", "delete_replica", "--vhost", vhost.name(), "stream", node});
        }
        follow(monitored, "STREAM-ONE-REPLICA", stream);
    }
}

TEST_CASE("remedies for nodes that are gone, typed as they stand, bring them back", "[cluster]")
{
    Monitored monitored;
    auto& cluster = monitored.cluster;
    monitored.json_until(test::is_ok);
    cluster.kill(2);
    follow(monitored, "NODE-DOWN", "rabbit2@localhost");
    cluster.tool(3, {"rabbitmq-upgrade", "drain"});
    bool const told = !cluster.version().starts_with("3.8.") && !cluster.version().starts_with("3.10.");
    if (told) {
        follow(monitored, "NODE-MAINTENANCE", "rabbit3@localhost");
    } else { // what it is, nobody tells
        cluster.tool(3, {"rabbitmq-upgrade", "revive"});
    }
    monitored.json_until(test::is_ok);
    if (!cluster.uses_khepri()) {
        test::Isolated isolated(cluster, 3);
        monitored.json_until([](json const& status) { return test::has(status, "VIEWS-DISAGREE", "CRITICAL"); });
        isolated.reconnect();
        follow(monitored, "PARTITION");
        monitored.json_until(test::is_ok);
        isolated.leave();
    }
}
