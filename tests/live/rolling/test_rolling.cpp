#include "live/remote_hosts.hpp"

#include "base/event_log.hpp"
#include "base/file.hpp"
#include "drill/load.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/own_cluster.hpp"
#include "support/running_rmqha.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <csignal>
#include <filesystem>
#include <memory>
#include <optional>
#include <set>
#include <string_view>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;
using Words = std::vector<std::string>;

namespace {

/// Three nodes of the test's own, restarted in turn.
class Restarted {
public:
    explicit Restarted(local::Server const& server) : m_own(server, {"--nodes", "3"}) {}

    base::Finished run(Words words) const
    {
        words.insert(words.begin(), {"--context", m_own.name()});
        return test::run_rmqha(words);
    }
    json report(Words const& words, int status) const
    {
        auto const done = run(words);
        INFO(done.output << done.errors);
        CHECK(done.status == status);
        return json::parse(done.output);
    }
    std::string const& name() const { return m_own.name(); }
    local::LocalCluster const& cluster() const { return m_own.cluster(); }
    std::string install_command(local::Server const& next) const { return m_own.install_command(next); }
    std::filesystem::path conf(int number) const
    {
        return m_own.cluster().folder / fmt::format("rabbit{}.conf", number);
    }

private:
    test::OwnCluster m_own;
};

/// 500 messages a second through a quorum queue, from and to all nodes.
class Traffic {
public:
    explicit Traffic(std::string const& name) : m_cluster(name)
    {
        auto const made = m_cluster.manage(1, "PUT", "/api/queues/%2F/traffic",
                                           R"({"durable": true, "arguments": {"x-queue-type": "quorum"}})");
        REQUIRE(made.status == 201);
        drill::LoadOptions options{.queue = "traffic", .nodes = 3, .publish = {}};
        options.publish.rate = 167;
        options.publish.connection_attempts = 0;
        m_load = std::make_unique<drill::Load>(
            [this](std::size_t node, base::Stop& stop, client::Observer observer) {
                auto const number = [node](std::size_t offset) { return static_cast<int>((node + offset) % 3 + 1); };
                return test::make_live_connector(m_cluster, m_clock, stop,
                                                 {.strategy = config::Strategy::in_order,
                                                  .connection_attempts = 0,
                                                  .observer = std::move(observer),
                                                  .nodes = {number(0), number(1), number(2)}});
            },
            options);
        m_load->begin_consuming();
        REQUIRE(test::wait_until(1min, [&] { return m_load->received() > 0; }));
    }

    /// Ends it.
    void check_nothing_lost(std::uint64_t of_more_than = 1000)
    {
        m_load->finish_publishing(m_clock.now() + 2min);
        m_load->await_arrivals(10s, m_clock, m_stop);
        m_load->finish_consuming();
        auto const account = m_load->account();
        CHECK(account.confirmed > of_more_than);
        CHECK(account.lost == 0);
    }

private:
    test::LiveCluster m_cluster;
    base::SystemClock m_clock;
    base::Stop m_stop;
    std::unique_ptr<drill::Load> m_load;
};

} // namespace

TEST_CASE("a cluster is restarted node by node under load, and nothing is lost", "[own][main][once]")
{
    Restarted const cluster(test::server_under_test());
    Traffic traffic(cluster.name());
    auto const report = cluster.report({"cluster", "rolling-restart", "--yes", "--format", "json"}, 0);
    CHECK(report.at("done") == true);
    CHECK(report.at("restarted").size() == 3);
    traffic.check_nothing_lost();
}

TEST_CASE("a cluster on other hosts is restarted by ssh under load, and its leaders are spread again", "[own][once]")
{
    Restarted const cluster(test::server_under_test());
    for (auto const* const queue : {"a", "b", "c", "d", "e"}) {
        REQUIRE(cluster.run({"queue", "declare", queue, "--type", "quorum"}).status == 0);
    }
    Traffic traffic(cluster.name());
    test::RemoteHosts const hosts({cluster.cluster()});
    auto words = hosts.options();
    words.insert(words.end(), {"cluster", "rolling-restart", "--yes", "--format", "json"});
    auto const done = test::run_rmqha(words);
    INFO(done.output << done.errors);
    REQUIRE(done.status == 0);
    CHECK(json::parse(done.output).at("restarted").size() == 3);
    traffic.check_nothing_lost();
    CHECK(test::wait_until(1min, [&] { // the node that was restarted last would lead none
        std::set<std::string> leaders;
        auto const listed = json::parse(cluster.run({"queue", "list", "--format", "json"}).output);
        for (auto const& queue : listed.at("queues")) {
            leaders.insert(queue.at("leader").dump());
        }
        return leaders.size() == 3 && !leaders.contains("null");
    }));
}

TEST_CASE("three rolling restarts in a row lose nothing", "[.rolling]")
{
    Restarted const cluster(test::server_under_test());
    Traffic traffic(cluster.name());
    for (int round = 0; round < 3; ++round) {
        CAPTURE(round);
        CHECK(cluster.report({"cluster", "rolling-restart", "--yes", "--format", "json"}, 0).at("restarted").size() ==
              3);
    }
    traffic.check_nothing_lost(3'000);
}

TEST_CASE("a rolling restart that is killed within and after each step is gone on with, and nothing is lost",
          "[own][once]")
{
    Restarted const cluster(test::server_under_test());
    Traffic traffic(cluster.name());
    test::TemporaryFolder const folder;
    auto const steps = [&] { // begun or done
        int lines = 0;
        base::History(base::History::default_file()).read([&](std::string_view line) {
            bool const ours = line.contains(cluster.name()); // other tests write there, too
            // Killed after its last line, it would begin all over again.
            bool const is_last = line.contains(R"("state":"closed")");
            lines += ours && !is_last && line.contains("\"state\":") ? 1 : 0;
        });
        return lines;
    };
    std::optional<int> status;
    int kills = 0;
    while (!status) {
        // One line when a step begins, the next when it is done: every second run takes one.
        auto const wanted = steps() + 1 + kills % 2;
        test::RunningRmqha restart({"--context", cluster.name(), "cluster", "rolling-restart", "--yes"}, folder.path());
        REQUIRE(test::wait_until(10min, [&] {
            status = restart.status();
            return status || steps() >= wanted;
        }));
        if (!status) {
            restart.signal(SIGKILL);
            restart.wait(1min);
            ++kills;
        }
        INFO(restart.errors() << base::read_file(folder / "out").value_or(""));
        CHECK(status.value_or(0) == 0);
    }
    CHECK(kills > 6); // three nodes, and at least two steps for each
    traffic.check_nothing_lost();
}

TEST_CASE("a rolling restart stops no node while a replica is held back, and nothing is lost", "[own][once]")
{
    Restarted const cluster(test::server_under_test());
    Traffic traffic(cluster.name());
    REQUIRE(test::run_rmqha({"cluster", "pause", "--name", cluster.name(), "3"}).status == 0);
    auto const refused = cluster.run({"cluster", "rolling-restart", "--yes"});
    CHECK(refused.status != 0);
    CHECK_THAT(refused.errors, !Contains("stopping"));

    REQUIRE(test::run_rmqha({"cluster", "resume", "--name", cluster.name(), "3"}).status == 0);
    CHECK(cluster.report({"cluster", "rolling-restart", "--yes", "--format", "json"}, 0).at("restarted").size() == 3);
    traffic.check_nothing_lost();
}

TEST_CASE("a rolling restart ends when something is in doubt, and goes on from there", "[own]")
{
    Restarted const cluster(test::server_under_test());
    {
        INFO("a node does not come back: no further one is stopped");
        Traffic traffic(cluster.name());
        auto const settings = *base::read_file(cluster.conf(2));
        base::write_file(cluster.conf(2), settings + "no.such.setting = 1\n");
        auto const halted = cluster.report({"cluster", "rolling-restart", "--yes", "--format", "json"}, 1);
        CHECK(halted.at("restarted") == json{"rabbit1@localhost", "rabbit2@localhost"});
        CHECK(halted.at("problem").at("node") == "rabbit2@localhost");
        CHECK_THAT(halted.at("problem").at("reason").get<std::string>(), Contains("does not come back"));

        INFO("mended, it goes on from there");
        base::write_file(cluster.conf(2), settings);
        auto const rest = cluster.report({"cluster", "rolling-restart", "--resume", "--yes", "--format", "json"}, 0);
        CHECK(rest.at("restarted") == json{"rabbit2@localhost", "rabbit3@localhost"});
        CHECK_THAT(cluster.run({"cluster", "rolling-restart", "--resume", "--yes"}).errors,
                   Contains("no interrupted run"));
        traffic.check_nothing_lost();
    }
    {
        INFO("a hook that installs nothing ends an upgrade at the first node");
        test::TemporaryFolder const folder;
        auto const seen = folder / "seen";
        auto const version = test::server_under_test().version;
        auto const newer = version.substr(0, version.rfind('.')) + ".99";
        auto const halted = cluster.report({"cluster", "rolling-upgrade", "--to", newer, "--hook",
                                            "echo $RMQHA_NODE_NAME >>" + seen.string(), "--yes", "--format", "json"},
                                           1);
        CHECK_THAT(halted.at("problem").at("reason").get<std::string>(), Contains("still runs RabbitMQ " + version));
        CHECK(base::read_file(seen) == "rabbit1@localhost\n");

        INFO("in a script, the hook gets the same variables");
        auto const script = cluster.run({"cluster", "rolling-upgrade", "--to", newer, "--hook",
                                         "echo $RMQHA_NODE_NAME $RMQHA_NODE_HOST", "--only", "rabbit3",
                                         "--no-rebalance", "--emit", "sh"});
        INFO(script.output << script.errors);
        CHECK_THAT(script.output, !Contains("rebalance"));
        base::write_file(folder / "script", script.output);
        base::Stop const never;
        CHECK(base::run({.argv = {"/bin/sh", "-c", "grep RMQHA_NODE_NAME \"$0\" | sh", folder / "script"}},
                        std::chrono::steady_clock::now() + 1min, never)
                  .output == "rabbit3@localhost localhost\n");
    }
    {
        INFO("a node in maintenance mode has no clients, and the cluster cannot spare another");
        CHECK(cluster.run({"queue", "declare", "orders", "--type", "quorum"}).status == 0);
        auto const drained = cluster.report({"cluster", "drain", "rabbit2", "--format", "json"}, 0);
        CHECK(drained.at("connections") == 0);
        CHECK(drained.at("quorum_leaders") == 0);
        auto const refused = cluster.run({"cluster", "drain", "rabbit3"});
        CHECK(refused.status == 1);
        CHECK_THAT(refused.errors, Contains("must not go into maintenance now"));
        auto const revived = cluster.run({"cluster", "revive", "rabbit2", "--format", "json"});
        CHECK(revived.status == 0);
        CHECK_THAT(revived.output, Contains(R"("revived": true)"));
        CHECK_THAT(revived.errors, Contains("accepts clients again"));
        auto const needless = cluster.run({"cluster", "revive", "rabbit3"});
        CHECK(needless.status == 0);
        CHECK_THAT(needless.errors, Contains("was already accepting clients") && !Contains("rebalance"));
    }
}

TEST_CASE("a cluster is upgraded node by node under load, or told which release comes first", "[own]")
{
    auto const server = test::server_under_test();
    Restarted const cluster(server);
    auto const upgrade = [&](std::string const& to, std::string const& hook) {
        return cluster.run({"cluster", "rolling-upgrade", "--to", to, "--hook", hook, "--yes", "--format", "json"});
    };
    if (!server.version.starts_with("3.8")) { // the others cannot be followed by any that scripts/brokers has
        bool const is_last_step = server.version.starts_with("4.2") || server.version.starts_with("4.3");
        auto const refused = upgrade(is_last_step ? "4.1" : "4.3", "false");
        CHECK(refused.status == 1);
        CHECK_THAT(refused.errors, Contains(is_last_step                         ? "cannot be downgraded to 4.1"
                                            : server.version.starts_with("3.10") ? "Upgrade to 3.11 first"
                                            : server.version.starts_with("3.12") ? "Upgrade to 3.13 first"
                                                                                 : "Upgrade to 4.2 first"));
        return;
    }
    Traffic traffic(cluster.name());
    auto const next = test::server_of("3.10");
    auto const done = upgrade(next.version, cluster.install_command(next));
    INFO(done.output << done.errors);
    REQUIRE(done.status == 0);
    CHECK(json::parse(done.output).at("restarted").size() == 3);
    traffic.check_nothing_lost();
    auto const overview = test::LiveCluster(cluster.name()).manage(2, "GET", "/api/overview");
    CHECK(json::parse(overview.body).at("rabbitmq_version") == next.version);
}

TEST_CASE("what the next release needs of a cluster is found", "[own]")
{
    test::OwnCluster const own(test::server_under_test());
    auto const version = own.cluster().server.version;
    auto const check = [&](std::string const& to, int status) {
        auto const done =
            test::run_rmqha({"--context", own.name(), "cluster", "upgrade-check", "--to", to, "--format", "json"});
        INFO(done.output << done.errors);
        CHECK(done.status == status);
        return json::parse(done.output);
    };
    CHECK(check(version, 0).at("done") == true);
    if (version.starts_with("4.3")) {
        CHECK(check("4.2", 1).at("findings").at(0).at("code") == "UPGRADE-BACK");
    } else if (version.starts_with("4.2")) {
        CHECK(check("4.3", 0).at("steps").size() == 1);
    } else {
        CHECK(check("4.3", 0).at("steps").size() > 1);
    }
}
