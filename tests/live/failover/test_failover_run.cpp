#include "live/exporter.hpp"

#include "failover/haproxy.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/service.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <signal.h>

#include <csignal>
#include <fstream>
#include <functional>
#include <map>
#include <memory>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

std::vector<std::string> lines_of(std::filesystem::path const& file)
{
    std::vector<std::string> lines;
    std::ifstream in(file);
    for (std::string line; std::getline(in, line);) {
        lines.push_back(line);
    }
    return lines;
}

/// A real HAProxy before the nodes that checks nothing itself: servers are as they are told.
class Balancer {
public:
    explicit Balancer(test::LiveCluster const& cluster)
    {
        std::string servers;
        for (std::size_t i = 0; i < cluster.nodes().size(); ++i) {
            servers += fmt::format("    server r{} {}\n", i + 1, config::label(cluster.nodes()[i]));
        }
        test::write(m_folder / "haproxy.cfg", fmt::format("global\n"
                                                          "    stats socket {} mode 600 level admin\n"
                                                          "defaults\n"
                                                          "    mode tcp\n"
                                                          "    timeout connect 3s\n"
                                                          "    timeout client 60s\n"
                                                          "    timeout server 60s\n"
                                                          "    retries 0\n"
                                                          "frontend amqp\n"
                                                          "    bind 127.0.0.1:{}\n"
                                                          "    default_backend nodes\n"
                                                          "backend nodes\n"
                                                          "    balance roundrobin\n"
                                                          "{}",
                                                          socket(), port, servers));
        restart();
    }

    /// All servers are ready again.
    void restart()
    {
        m_service.reset();
        m_service.emplace(std::vector<std::string>{test::installed_program("haproxy"), "-db", "-f",
                                                   (m_folder / "haproxy.cfg").string()});
        REQUIRE(test::wait_until(1min, [&] { return !states().empty(); }));
    }

    std::string socket() const { return (m_folder / "admin.sock").string(); }
    /// By server: "ready", "drain" or "maint".
    std::map<std::string, std::string> states() const
    {
        std::map<std::string, std::string> states;
        try {
            base::Stop const never;
            for (auto const& server :
                 failover::Haproxy(socket()).servers(std::chrono::steady_clock::now() + 5s, never)) {
                states[server.name] = server.traffic == failover::Traffic::maintenance ? "maint"
                                      : server.traffic == failover::Traffic::drain     ? "drain"
                                                                                       : "ready";
            }
        } catch (base::Error const&) { // not started yet
        }
        return states;
    }
    bool until(std::string const& server, std::string const& state) const
    {
        return test::wait_until(5min, [&] { return states()[server] == state; });
    }
    /// Until somebody gives them weight, servers take no clients.
    void take_weights() const
    {
        each_server([](auto const& haproxy, auto const& server, auto deadline, auto const& never) {
            haproxy.set_weight(server, 0, deadline, never);
        });
    }
    /// For each server: whether `publish` gets through, in the end, when no other takes clients.
    bool each_takes(std::function<bool()> const& publish) const
    {
        bool all = true;
        for (auto const& [name, state] : states()) {
            each_server([&](auto const& haproxy, auto const& server, auto deadline, auto const& never) {
                auto const traffic = server.name == name ? failover::Traffic::ready : failover::Traffic::drain;
                haproxy.set(server, traffic, deadline, never);
            });
            all = all && test::wait_until(3min, publish);
        }
        each_server([](auto const& haproxy, auto const& server, auto deadline, auto const& never) {
            haproxy.set(server, failover::Traffic::ready, deadline, never);
        });
        return all;
    }

    std::uint16_t const port = test::free_port();

private:
    template <typename Act>
    void each_server(Act const& act) const
    {
        base::Stop const never;
        auto const deadline = std::chrono::steady_clock::now() + 1min;
        failover::Haproxy const haproxy(socket());
        for (auto const& server : haproxy.servers(deadline, never)) {
            act(haproxy, server, deadline, never);
        }
    }

    test::TemporaryFolder m_folder;
    std::optional<test::Service> m_service;
};

/// `rmqha failover run`, with a state folder and so a history of its own, as on another host; hooks write to a file
/// that all controllers share.
class Controller {
public:
    Controller(test::LiveCluster const& cluster, std::filesystem::path const& hooks,
               std::vector<std::string> const& options = {})
        : m_service(command(cluster, hooks, options), {"XDG_STATE_HOME=" + (m_state / "state").string()})
    {
    }

    std::string log() const { return m_service.log(); }
    bool tells(std::string const& text) const
    {
        return test::wait_until(5min, [&] { return log().find(text) != std::string::npos; });
    }
    bool active() const
    {
        auto const text = log();
        auto const last = text.rfind("ssive: this controller");
        auto const gained = text.rfind("active: this controller takes action");
        return gained != std::string::npos && (last == std::string::npos || gained > last);
    }
    int end(int signal) { return m_service.end(signal); }
    void signal(int number) const { ::kill(m_service.pid(), number); }

private:
    std::vector<std::string> command(test::LiveCluster const& cluster, std::filesystem::path const& hooks,
                                     std::vector<std::string> const& options) const
    {
        // The cluster's own file says where it is; the state folder is another.
        std::vector<std::string> argv{test::rmqha_binary(),
                                      "failover",
                                      "run",
                                      "--user",
                                      cluster.credentials().user,
                                      "--password-file",
                                      (m_state / "password").string(),
                                      "--interval",
                                      "2s",
                                      "--down-after",
                                      "5", // a busy node may keep logins waiting for longer than a look takes
                                      "--up-after",
                                      "2",
                                      "--on-down",
                                      "echo down $RMQHA_NODE_NAME >>" + hooks.string(),
                                      "--on-up",
                                      "echo up $RMQHA_NODE_NAME >>" + hooks.string()};
        test::write(m_state / "password", cluster.credentials().password + "\n");
        std::filesystem::permissions(m_state / "password", std::filesystem::perms::owner_read);
        for (auto const& node : cluster.nodes()) {
            argv.insert(argv.end(),
                        {"--node", fmt::format("{},management={},prometheus={},name={}", config::label(node),
                                               node.management_port, node.prometheus_port, node.name)});
        }
        argv.insert(argv.end(), options.begin(), options.end());
        return argv;
    }

    test::TemporaryFolder m_state;
    test::Service m_service;
};

using Lines = std::vector<std::string>;

} // namespace

TEST_CASE("failover run takes a dead node out of HAProxy's traffic and lets it in again", "[cluster][once][main]")
{
    test::LiveCluster cluster;
    Balancer balancer(cluster);
    test::TemporaryFolder const folder;
    auto const hooks = folder / "hooks";
    test::TemporaryQueue const queue(cluster, "behind");
    REQUIRE(
        test::run_rmqha({"--context", cluster.name(), "queue", "declare", queue.name(), "--type", "quorum"}).status ==
        0);
    balancer.take_weights();
    Controller controller(cluster, hooks, {"--haproxy", balancer.socket(), "--haproxy-weights"});
    INFO("watch the log");
    REQUIRE(controller.tells("active: this controller takes action"));
    auto const publish = [&] {
        return test::run_rmqha({"publish", "--node", fmt::format("127.0.0.1:{}", balancer.port), "--user",
                                cluster.credentials().user, "-r", queue.name(), "x", "--connection-attempts", "1",
                                "--connection-timeout", "1m"},
                               {"RMQHA_PASSWORD=" + cluster.credentials().password})
            .status;
    };
    CHECK(balancer.each_takes([&] { return publish() == 0; })); // also with a score below 100
    cluster.kill(2);
    CHECK(balancer.until("r2", "maint"));
    CHECK(balancer.states()["r1"] == "ready");
    for (int i = 0; i < 6; ++i) { // twice as many as there are nodes: none is sent to the dead one
        CHECK(publish() == 0);
    }
    CHECK(test::wait_until(3min, [&] { return !lines_of(hooks).empty(); }));
    CHECK(lines_of(hooks) == Lines{"down rabbit2@localhost"});
    balancer.restart(); // it forgets
    CHECK(balancer.until("r2", "maint"));
    CHECK(balancer.states()["r1"] == "ready");

    cluster.restart(2);
    CHECK(balancer.until("r2", "ready"));
    CHECK(test::wait_until(3min, [&] { return lines_of(hooks).size() == 2; }));
    CHECK(lines_of(hooks).back() == "up rabbit2@localhost");
    CHECK(controller.tells("asked the broker to rebalance queue leaders"));
    auto const log = controller.log();
    INFO(log);
    CHECK(log.find("down -> returning") < log.find("returning -> up"));
    CHECK(balancer.each_takes([&] { return publish() == 0; }));
    CHECK(controller.end(SIGTERM) == 0);
}

TEST_CASE("of two controllers one acts, also when it is killed or stands still and wakes up late", "[cluster]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    auto const hooks = folder / "hooks";
    std::vector<std::unique_ptr<Controller>> controllers;
    auto const start = [&] { controllers.push_back(std::make_unique<Controller>(cluster, hooks)); };
    auto const active = [&]() -> Controller* {
        for (auto const& one : controllers) {
            if (one->active()) {
                return one.get();
            }
        }
        return nullptr;
    };
    auto const hooks_are = [&](Lines const& wanted) {
        bool const as_wanted = test::wait_until(5min, [&] { return lines_of(hooks).size() >= wanted.size(); });
        std::string logs;
        for (auto const& one : controllers) {
            logs += one->log() + "----\n";
        }
        INFO(logs);
        CHECK(as_wanted);
        CHECK(lines_of(hooks) == wanted);
    };
    start();
    REQUIRE(test::wait_until(3min, [&] { return active() != nullptr; }));
    start();
    auto& first = *controllers[0];
    auto& second = *controllers[1];
    REQUIRE(second.tells("watching 3 nodes"));

    cluster.kill(3);
    hooks_are({"down rabbit3@localhost"});
    // The second saw it too, by now or in a moment, and left it to the first.
    CHECK(second.tells("rabbit3@localhost is now down"));

    first.end(SIGKILL);
    REQUIRE(test::wait_until(5min, [&] { return second.active(); }));
    cluster.restart(3);
    hooks_are({"down rabbit3@localhost", "up rabbit3@localhost"});

    // The active one stands still; another takes over, acts, and is not joined by the one that wakes up.
    start();
    auto& third = *controllers[2];
    REQUIRE(third.tells("watching 3 nodes"));
    second.signal(SIGSTOP);
    REQUIRE(test::wait_until(5min, [&] { return third.active(); }));
    cluster.kill(1);
    hooks_are({"down rabbit3@localhost", "up rabbit3@localhost", "down rabbit1@localhost"});
    second.signal(SIGCONT);
    CHECK(test::wait_until(5min, [&] { return !second.active(); }));
    cluster.restart(1);
    hooks_are({"down rabbit3@localhost", "up rabbit3@localhost", "down rabbit1@localhost", "up rabbit1@localhost"});
    second.end(SIGTERM);
    third.end(SIGTERM);
    CHECK(lines_of(hooks).size() == 4);
    test::run_rmqha({"--context", cluster.name(), "queue", "delete", "rmqha.failover", "--yes"});
}

TEST_CASE("failover run holds while no majority answers, and says so", "[cluster]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    Controller controller(cluster, folder / "hooks", {"--alone"});
    REQUIRE(controller.tells("active: this controller takes action"));
    cluster.pause(1);
    cluster.pause(2);
    cluster.pause(3);
    CHECK(controller.tells("holding: only 0 of 3 nodes answer"));
    for (int node = 1; node <= 3; ++node) {
        cluster.resume(node);
    }
    CHECK(controller.tells("judging again"));
    CHECK_THAT(controller.log(), !Contains("up -> down"));
    CHECK(lines_of(folder / "hooks").empty());
}

TEST_CASE("failover run --once remembers from one time to the next, and --dry-run only tells", "[cluster]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    auto const hooks = folder / "hooks";
    auto const once = [&](std::vector<std::string> const& more, std::string const& looks = "4") {
        std::vector<std::string> argv{
            "--context", cluster.name(),           "failover", "run",       "--once",
            "--alone",   "--down-after",           looks,      "--on-down", "cat >>" + hooks.string(),
            "--on-up",   "cat >>" + hooks.string()};
        argv.insert(argv.end(), more.begin(), more.end());
        return test::run_rmqha(argv);
    };
    REQUIRE(test::wait_until(3min, [&] { return once({}).status == 0; }));
    cluster.kill(2);
    base::Finished planned;
    bool const told_down = test::wait_until(3min, [&] { // a look that too few nodes answer judges nobody
        planned = once({"--dry-run"}, "1");
        return planned.errors.find("rabbit2@localhost: up -> down") != std::string::npos;
    });
    INFO(planned.errors);
    CHECK(told_down);
    CHECK(lines_of(hooks).empty());
    CHECK(test::wait_until(3min, [&] { return once({}).status == 1 && !lines_of(hooks).empty(); }));
    CHECK(once({}).status == 1);
    auto const told = lines_of(hooks);
    REQUIRE(told.size() == 1);
    auto const event = nlohmann::json::parse(told.front());
    CHECK(event.at("event") == "down");
    CHECK(event.at("node") == "rabbit2@localhost");

    // It is in quarantine: a command that has never tried it leaves it alone, though it is the first in order.
    std::vector<std::string> connect{"connect", "-v", "--strategy", "in_order", "--user", cluster.credentials().user};
    for (int const node : {2, 1, 3}) {
        connect.insert(connect.end(), {"--node", config::label(cluster.node(node))});
    }
    auto const connected = test::run_rmqha(connect, {"RMQHA_PASSWORD=" + cluster.credentials().password});
    CHECK(connected.status == 0);
    CHECK_THAT(connected.errors, Contains("connected to") && !Contains(config::label(cluster.node(2))));
    cluster.restart(2);
    CHECK(test::wait_until(3min, [&] { return once({}).status == 0 && lines_of(hooks).size() == 2; }));
}

TEST_CASE("of two callers of failover run --once, as cron calls it on two hosts, one acts", "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    auto const hooks = folder / "hooks";
    auto const once = [&](std::string const& host) { // each has a state folder, and so a memory, of its own
        std::vector<std::string> argv{"failover",
                                      "run",
                                      "--once",
                                      "--user",
                                      cluster.credentials().user,
                                      "--down-after",
                                      "4",
                                      "--on-down",
                                      "echo down $RMQHA_NODE_NAME >>" + hooks.string()};
        for (auto const& node : cluster.nodes()) {
            argv.insert(argv.end(), {"--node", config::to_text(node)});
        }
        return test::run_rmqha(
            argv, {"RMQHA_PASSWORD=" + cluster.credentials().password, "XDG_STATE_HOME=" + (folder / host).string()});
    };
    REQUIRE(test::wait_until(3min, [&] { return once("a").status == 0 && once("b").status == 0; }));
    cluster.kill(2);
    std::map<std::string, std::string> told;
    auto const call_each = [&] {
        for (auto const* const host : {"a", "b"}) {
            told[host] += once(host).errors;
        }
    };
    auto const counts_it_down = [&](std::string const& host) {
        return told[host].find("rabbit2@localhost is now down") != std::string::npos;
    };
    CHECK(test::wait_until(5min, [&] {
        call_each();
        return !lines_of(hooks).empty() && counts_it_down("a") && counts_it_down("b");
    }));
    call_each(); // who has only now counted it as down could act once more
    INFO(told["a"] << "----\n" << told["b"]);
    CHECK(lines_of(hooks) == Lines{"down rabbit2@localhost"});
    cluster.restore();
    test::run_rmqha({"--context", cluster.name(), "queue", "delete", "rmqha.failover", "--yes"});
}
