#include "live/exporter.hpp"
#include "live/monitor/monitored.hpp"

#include "base/file.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/service.hpp"
#include "support/tcp_client.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <fstream>
#include <regex>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using test::Exporter;
using test::free_port;
using test::get;
using test::write;

namespace {

/// How HAProxy calls a server that takes clients and has no check besides the agent's.
constexpr auto* k_up = "no check";

/// A real HAProxy before the nodes, asking agents only: what it says of a node is what it was told.
class Balancer {
public:
    Balancer(test::LiveCluster const& cluster, std::uint16_t agent_port)
    {
        std::string servers;
        for (std::size_t i = 0; i < cluster.nodes().size(); ++i) {
            auto const& node = cluster.nodes()[i];
            servers += fmt::format("    server r{} {} agent-check agent-addr 127.0.0.1 agent-port {} agent-send "
                                   "\"{}\\n\"\n",
                                   i + 1, config::label(node), agent_port, node.name);
        }
        write(m_folder / "haproxy.cfg", fmt::format(R"(
defaults
    timeout connect 3s
    timeout client 60s
    timeout server 60s
frontend amqp
    mode tcp
    bind 127.0.0.1:{}
    default_backend nodes
backend nodes
    mode tcp
    balance roundrobin
    default-server weight 100 agent-inter 500ms
{}frontend stats
    mode http
    bind 127.0.0.1:{}
    stats enable
    stats uri /
)",
                                                    port, servers, m_stats));
        m_service.emplace(std::vector<std::string>{test::installed_program("haproxy"), "-db", "-f",
                                                   (m_folder / "haproxy.cfg").string()});
    }

    /// A column of HAProxy's statistics of a node: status, weight, ...
    std::string column(int node, std::string const& name) const
    {
        auto const fields = [](std::string const& line) {
            std::vector<std::string> parts;
            std::istringstream in(line);
            for (std::string part; std::getline(in, part, ',');) {
                parts.push_back(part);
            }
            return parts;
        };
        std::istringstream lines(get(fmt::format("http://127.0.0.1:{}/;csv", m_stats)).body);
        std::string line;
        std::getline(lines, line);
        auto const names = fields(line);
        auto const at = std::find(names.begin(), names.end(), name) - names.begin();
        while (std::getline(lines, line)) {
            if (line.starts_with(fmt::format("nodes,r{},", node))) {
                return fields(line).at(static_cast<std::size_t>(at));
            }
        }
        return {};
    }
    bool until(int node, std::string const& status) const
    {
        return test::wait_until(3min, [&] { return column(node, "status").starts_with(status); });
    }

    std::uint16_t const port = free_port(); ///< of the nodes behind it

    std::string log() const { return m_service->log(); }

private:
    test::TemporaryFolder m_folder;
    std::uint16_t m_stats = free_port();
    std::optional<test::Service> m_service;
};

} // namespace

TEST_CASE("monitor serve asks the cluster once, however many scrape", "[live][main]")
{
    test::LiveCluster const cluster;
    Exporter exporter(cluster, {"--interval", "10m"});
    REQUIRE(exporter.until("rmqha_up", 1));
    auto const before = exporter.metric("rmqha_scrapes_total").value();
    for (int i = 0; i < 200; ++i) {
        REQUIRE(exporter.ask("/metrics").status == 200);
    }
    CHECK(exporter.metric("rmqha_scrapes_total") == before + 201);
    CHECK(exporter.metric("rmqha_collections_total") == 1);
    CHECK(exporter.metric("rmqha_node_up{node=\"rabbit1@localhost\"}") == 1);
    CHECK(exporter.ask("/readyz").status == 200);
    CHECK(exporter.ask("/nodes/rabbit1@localhost").body == "running\n");
    CHECK(exporter.ask("/nodes/" + config::label(cluster.node(1))).status == 200);
    CHECK_THAT(exporter.agent("rabbit1@localhost"), Catch::StartsWith("up "));
    CHECK(exporter.stop(SIGTERM) == 0);
}

TEST_CASE("monitor serve wants its token, and a port that is free", "[live]")
{
    test::LiveCluster const cluster;
    test::TemporaryFolder const folder;
    write(folder / "token", "s3cret\n");
    Exporter exporter(cluster, {"--bearer-token-file", (folder / "token").string()});
    CHECK_THAT(exporter.log(), Contains("other users can read"));
    CHECK(exporter.ask("/metrics").status == 401);
    CHECK(exporter.ask("/healthz").status == 200);
    auto const port =
        static_cast<std::uint16_t>(std::stoi(exporter.address().substr(exporter.address().find(':') + 1)));
    CHECK_THAT(test::ask_tcp(port, "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n"
                                   "Authorization: Bearer s3cret\r\n\r\n"),
               Catch::StartsWith("HTTP/1.1 200 OK"));

    auto const second =
        test::run_rmqha({"--context", cluster.name(), "monitor", "serve", "--listen", exporter.address()});
    CHECK(second.status == 69);
    CHECK_THAT(second.errors, Contains("cannot listen on " + exporter.address() + ": address already in use"));
    CHECK(exporter.stop(SIGINT) == 0);
}

TEST_CASE("monitor serve goes on with the last figures while no node answers", "[cluster][once]")
{
    test::LiveCluster cluster;
    Exporter const exporter(cluster, {"--interval", "5s", "--deadline", "4s"});
    REQUIRE(exporter.until("rmqha_node_up{node=\"rabbit3@localhost\"}", 1));
    // Between two collections: what a collection has begun with is of now, and what it ends with would not be.
    REQUIRE(exporter.until("rmqha_collections_total", exporter.metric("rmqha_collections_total").value() + 1));
    for (int node = 1; node <= 3; ++node) {
        cluster.pause(node);
    }
    CHECK(exporter.until("rmqha_snapshot_stale", 1));
    CHECK(exporter.until("rmqha_up", 0));
    CHECK(exporter.until("rmqha_node_up{node=\"rabbit3@localhost\"}", 0));
    CHECK(exporter.metric("rmqha_node_memory_used_bytes{node=\"rabbit3@localhost\"}") > 0);
    // None is better: load balancers keep them, as clients that are connected may work while logins hang.
    CHECK_THAT(exporter.ask("/nodes/rabbit3@localhost").body, Catch::StartsWith("silent: "));
    CHECK_THAT(exporter.agent("rabbit3@localhost"), Catch::StartsWith("# silent: "));
    CHECK(exporter.ask("/healthz").status == 200);
    CHECK_THAT(exporter.log(), Contains("cannot reach any of 3 nodes"));
    for (int node = 1; node <= 3; ++node) {
        cluster.resume(node);
    }
    CHECK(exporter.until("rmqha_up", 1));
    CHECK(exporter.until("rmqha_snapshot_stale", 0));
}

TEST_CASE("HAProxy takes a node out and back as monitor serve tells it", "[cluster]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    // What a command hears of is told to load balancers already: it asks as they do.
    auto const port = folder / "port";
    auto const answer = folder / "answer";
    auto const command = fmt::format(R"(if grep -q 'firing.*NODE-DOWN.*"object":"rabbit2@'; then )"
                                     R"(exec bash -c 'exec 3<>/dev/tcp/127.0.0.1/$(cat {}); )"
                                     R"(echo rabbit2@localhost >&3; cat <&3 >>{}'; fi)",
                                     port.string(), answer.string());
    Exporter const exporter(cluster, {"--interval", "1s", "--deadline", "4s", "--exec", command});
    write(port, std::to_string(exporter.agent_port()));
    Balancer const balancer(cluster, exporter.agent_port());
    for (int node = 1; node <= 3; ++node) {
        INFO(balancer.log());
        REQUIRE(test::wait_until(3min, [&] { // for a moment it is down whenever a login takes it too long
            return balancer.column(node, "weight") > "0" && balancer.column(node, "status") == k_up;
        }));
    }

    cluster.pause(3);
    CHECK(balancer.until(3, "DOWN (agent)"));
    CHECK(balancer.until(2, k_up));
    for (int i = 0; i < 4; ++i) { // more than there are nodes: none is sent to the one that is silent
        auto const connected =
            test::run_rmqha({"connect", "--node", fmt::format("127.0.0.1:{}", balancer.port), "--user",
                             cluster.credentials().user, "--connection-attempts", "1", "--connection-timeout", "1m"},
                            {"RMQHA_PASSWORD=" + cluster.credentials().password});
        INFO(connected.errors);
        CHECK(connected.status == 0);
    }
    cluster.restore(); // and not only resumed: its peers may have given it up
    CHECK(balancer.until(3, k_up));

    cluster.kill(2);
    CHECK(balancer.until(2, "DOWN (agent)"));
    CHECK(test::wait_until(3min, [&] { return !base::read_file(answer).value_or("").empty(); }));
    CHECK_THAT(base::read_file(answer).value_or(""), Catch::StartsWith("down # "));
    cluster.restart(2);
    CHECK(balancer.until(2, k_up));

    // 3.x does not tell its peers of maintenance: all that is seen is that nobody can log in.
    bool const told = cluster.version() >= "4";
    cluster.tool(1, {"rabbitmq-upgrade", "drain"});
    CHECK(balancer.until(1, told ? "DRAIN" : "DOWN"));
    cluster.tool(1, {"rabbitmq-upgrade", "revive"});
    CHECK(balancer.until(1, k_up));
}

TEST_CASE("monitor serve tells a command that a node was restarted", "[cluster][once]")
{
    test::Monitored monitored;
    test::TemporaryFolder const folder;
    auto const told = folder / "told";
    Exporter const exporter(monitored.cluster, {"--interval", "1s", "--exec", "cat >>" + told.string()});
    // A restart is known by an uptime that fell, and the first that is told may be that of a slow start. Any node will
    // do that has been up for longer: tests before this one may have left one alone.
    int old = 0;
    monitored.json_until([&](nlohmann::json const& status) {
        for (int number = 1; number <= 3; ++number) {
            auto const& uptime = status.at("nodes").at(static_cast<std::size_t>(number - 1)).at("uptime_ms");
            old = uptime.is_number() && uptime > 120'000 ? number : old;
        }
        return old != 0;
    });
    auto const collections = [&] { return exporter.metric("rmqha_collections_total").value_or(0); };
    REQUIRE(test::wait_until(3min, [&, before = collections()] { return collections() >= before + 2; }));
    monitored.cluster.restart(old);
    CHECK(test::wait_until(3min, [&] {
        auto const notices = base::read_file(told).value_or("");
        return notices.find("NODE-RESTARTED") != std::string::npos;
    }));
}
