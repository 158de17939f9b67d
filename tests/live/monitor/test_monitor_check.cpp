#include "amqp/connection.hpp"
#include "base/file.hpp"
#include "base/stop.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"
#include "support/prometheus_text.hpp"
#include "support/scripted_server.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <sys/stat.h>

#include <algorithm>
#include <regex>

using namespace rmqha;
using namespace std::chrono_literals;

namespace {

/// With time for brokers that are busy, unless the words say otherwise.
base::Finished check(test::LiveCluster const& cluster, std::vector<std::string> const& words)
{
    std::vector<std::string> arguments{"--context", cluster.name(), "monitor", "check"};
    arguments.insert(arguments.end(), words.begin(), words.end());
    if (std::ranges::find(words, "--deadline") == words.end()) {
        arguments.insert(arguments.end(), {"--deadline", "1m"});
    }
    return test::run_rmqha(arguments);
}

/// Checks until the answer is as wanted; fails after 3 minutes with the last one.
template <typename Wanted>
base::Finished check_until(test::LiveCluster const& cluster, std::vector<std::string> const& words, Wanted wanted)
{
    base::Finished answer;
    bool const came = test::wait_until(3min, [&] {
        answer = check(cluster, words);
        return wanted(answer);
    });
    INFO("still not as wanted after 3 minutes: " << answer.status << " " << answer.output << answer.errors);
    REQUIRE(came);
    return answer;
}

bool ended_ok(base::Finished const& answer)
{
    return answer.status == 0;
}

/// Up to 3.8.9 there are no health checks to ask: what only they tell is unknown there.
bool tells_little(test::LiveCluster const& cluster)
{
    return std::regex_match(cluster.version(), std::regex(R"(3\.8\.\d)"));
}

/// A queue with one message, seen by a check that allows none.
struct OneMessage {
    explicit OneMessage(test::LiveCluster& cluster) : queue(cluster, "check")
    {
        auto const& name = cluster.name();
        REQUIRE(test::run_rmqha({"--context", name, "queue", "declare", queue.name()}).status == 0);
        REQUIRE(test::run_rmqha({"--context", name, "publish", "--routing-key", queue.name(), "x"}).status == 0);
        check_until(cluster, {"backlog", "--queue-backlog-max", "0"},
                    [](auto const& answer) { return answer.status == 1; });
    }

    test::TemporaryQueue queue;
};

} // namespace

TEST_CASE("monitor check speaks Nagios: one line, performance data, exit code", "[live][main]")
{
    test::LiveCluster cluster;
    auto const healthy = check_until(cluster, {}, ended_ok);
    std::regex const line(R"([^|\n]{1,80}\| ('[^']+'|[a-z_]+)=[^ \n]+( ('[^']+'|[a-z_]+)=[^ \n]+)*\n)");
    INFO(healthy.output);
    CHECK(std::regex_match(healthy.output, line));
    CHECK_THAT(healthy.output, Catch::Contains("score=100;;80:;0;100 nodes_up=3;;;0;3 "));

    OneMessage const message(cluster);
    auto const high = check(cluster, {"backlog", "--queue-backlog-max", "0"});
    CHECK(high.status == 1);
    CHECK_THAT(high.output, Catch::StartsWith("RABBITMQ WARNING: ") && Catch::Contains("QUEUE-BACKLOG queue \""));
    CHECK(check(cluster, {"backlog", "--queue-backlog-max", "0,0"}).status == 2);
    CHECK(check(cluster, {"nodes", "--queue-backlog-max", "0,0"}).status == 0);
}

TEST_CASE("monitor check refuses wrong credentials with UNKNOWN, told once with --changes-only", "[live]")
{
    test::LiveCluster const cluster;
    std::vector<std::string> arguments{"monitor", "check", "--user", "nobody", "--deadline", "1m"};
    for (auto const& node : cluster.nodes()) {
        arguments.insert(arguments.end(), {"--node", config::to_text(node)});
    }
    auto const answer = test::run_rmqha(arguments, {"RMQHA_PASSWORD=wrong"});
    INFO(answer.output);
    CHECK(answer.status == 3);
    CHECK_THAT(answer.output, Catch::StartsWith("RABBITMQ UNKNOWN: ") && Catch::Contains("access denied on all nodes"));

    test::TemporaryFolder const folder;
    arguments.insert(arguments.end(), {"--state-file", (folder / "state").string(), "--changes-only"});
    auto const first = test::run_rmqha(arguments, {"RMQHA_PASSWORD=wrong"});
    CHECK_THAT(first.output, Catch::Contains("NOT-CHECKED"));
    auto const second = test::run_rmqha(arguments, {"RMQHA_PASSWORD=wrong"});
    CHECK(second.status == 3);
    CHECK(second.output.empty());
}

TEST_CASE("monitor check writes a textfile that Prometheus reads, readable by all", "[live]")
{
    test::LiveCluster const cluster;
    test::TemporaryFolder const folder;
    auto const file = folder / "rmqha.prom";
    check_until(cluster, {"--textfile", file.string()}, ended_ok);
    auto const read = test::read_prometheus(base::read_file(file).value_or(""));
    CHECK(read.complaints == std::vector<std::string>{});
    auto const label = fmt::format("{{cluster=\"{}\"}}", cluster.name());
    CHECK(read.samples.at("rmqha_up" + label) == 1);
    CHECK(read.samples.at("rmqha_score" + label) == 100);
    CHECK(read.samples.at("rmqha_last_run_timestamp_seconds" + label) > 1.7e9);
    struct stat info {};
    REQUIRE(::stat(file.c_str(), &info) == 0);
    CHECK((info.st_mode & 0777U) == 0644);
}

TEST_CASE("monitor check lets a problem count when runs in a row have seen it, and tells changes only", "[live]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    OneMessage const message(cluster);
    std::vector<std::string> const words{"backlog", "--state-file",  (folder / "state").string(), "--for",
                                         "2",       "--changes-only"};
    auto tolerant = words;
    tolerant.insert(tolerant.end(), {"--queue-backlog-max", "1000"});
    auto const first = check(cluster, words);
    CHECK(first.status == 0);
    CHECK(first.output.empty());
    {
        test::Variable const none("RMQHA_THRESHOLDS_QUEUE_BACKLOG_MAX", "0");
        auto const seen_once = check(cluster, words);
        CHECK(seen_once.status == 0);
        CHECK(seen_once.output.empty());
        CHECK(check(cluster, tolerant).status == 0); // shares the file, and does not begin the count anew
        auto const counts = check(cluster, words);
        CHECK(counts.status == 1);
        CHECK_THAT(counts.output, Catch::Contains("QUEUE-BACKLOG"));
        auto const still = check(cluster, words);
        CHECK(still.status == 1);
        CHECK(still.output.empty());
    }
    auto const gone = check(cluster, words);
    CHECK(gone.status == 0);
    CHECK_THAT(gone.output, Catch::Contains("resolved: QUEUE-BACKLOG queue \""));
}

TEST_CASE("monitor check calls nodes given by address by the names it knew, also when several are dead",
          "[cluster][once]")
{
    test::LiveCluster cluster;
    test::TemporaryFolder const folder;
    std::vector<std::string> words{"monitor", "check", "NODE-DOWN", "--deadline", "1m"};
    words.insert(words.end(), {"--user", cluster.credentials().user, "--state-file", (folder / "state").string()});
    for (auto node : cluster.nodes()) {
        node.name.clear(); // its address does not tell it
        words.insert(words.end(), {"--node", config::to_text(node)});
    }
    base::Finished answer;
    auto const until = [&](int status, std::vector<std::string> const& dead) {
        bool const came = test::wait_until(3min, [&] {
            answer = test::run_rmqha(words, {"RMQHA_PASSWORD=" + cluster.credentials().password});
            return answer.status == status && std::ranges::all_of(dead, [&](std::string const& node) {
                       return answer.output.find("NODE-DOWN " + node) != std::string::npos;
                   });
        });
        INFO(answer.status << " " << answer.output << answer.errors);
        REQUIRE(came);
    };
    until(0, {});
    cluster.kill(2);
    until(2, {"rabbit2@localhost"});
    cluster.kill(3);
    until(2, {"rabbit2@localhost", "rabbit3@localhost"});
    CHECK_THAT(answer.output, !Catch::Contains("resolved: NODE-DOWN"));
}

TEST_CASE("monitor check names a client beyond the limits, and monitor status counts connections", "[live]")
{
    test::LiveCluster cluster;
    base::Stop stop;
    amqp::OpenOptions options;
    options.credentials = cluster.credentials();
    auto const& node = cluster.node(1);
    auto const client =
        amqp::Connection::open({node.host, node.port, {}}, options, std::chrono::steady_clock::now() + 1min, stop);
    auto const answer = check_until(cluster, {"clients", "--client-connections-max", "0"}, [](auto const& seen) {
        return seen.status == 1 && seen.output.find("CLIENT-CONNECTIONS") != std::string::npos;
    });
    CHECK_THAT(answer.output,
               Catch::Contains("user \"rmqha\" on 127.0.0.1") && Catch::Contains("client_connections_max 0"));
    CHECK(check(cluster, {"clients"}).status == 0);
    auto const status = test::run_rmqha({"--context", cluster.name(), "monitor", "status", "--format", "json"});
    CHECK(nlohmann::json::parse(status.output).at("clients").at("connections") >= 1);
}

TEST_CASE("monitor check answers in time when no node does", "[live][once]")
{
    test::BlackHole const hole;
    test::ScriptedServer const mute([](test::Peer& peer) { peer.stay_silent(); });
    for (auto const port : {hole.port(), mute.port()}) {
        auto const node = fmt::format("127.0.0.1:{0},management={0},prometheus={0}", port);
        auto const answer = test::run_rmqha({"monitor", "check", "--node", node});
        INFO(answer.output << answer.errors);
        CHECK(answer.status == 2);
        CHECK_THAT(answer.output, Catch::StartsWith("RABBITMQ CRITICAL: ") && Catch::Contains("UNREACHABLE"));
    }
}

TEST_CASE("monitor check sees a vhost that does not run on one node, and that it runs again", "[live]")
{
    test::LiveCluster cluster;
    test::TemporaryVhost const made(cluster);
    auto const& vhost = made.name();
    if (tells_little(cluster)) {
        CHECK(check(cluster, {"vhosts"}).status == 3);
        return;
    }
    check_until(cluster, {"vhosts"}, ended_ok);
    auto const down = check_until(cluster, {"vhosts"}, [&](auto const& answer) {
        if (answer.status != 2) { // again and again: RabbitMQ 4 starts now and then what does not run
            cluster.tool(2, {"rabbitmqctl", "eval",
                             fmt::format("rabbit_vhost_sup_sup:stop_and_delete_vhost(<<\"{}\">>).", vhost)});
        }
        return answer.status == 2;
    });
    CHECK_THAT(down.output, Catch::Contains(fmt::format("VHOST-DOWN vhost \"{}\" on rabbit2@localhost", vhost)));
    cluster.tool(2, {"rabbitmqctl", "restart_vhost", "-p", vhost});
    check_until(cluster, {"vhosts"}, ended_ok);
}

TEST_CASE("monitor check names the member of a quorum queue that stands still, and that it has caught up", "[live]")
{
    test::LiveCluster cluster;
    test::TemporaryQueue const queue(cluster, "lag");
    REQUIRE(
        test::run_rmqha({"--context", cluster.name(), "queue", "declare", queue.name(), "--type", "quorum"}).status ==
        0);
    std::vector<std::string> const words{"REPLICA-LAGGING", "--replica-lag-max", "100"};
    if (cluster.version().starts_with("3.8.")) { // it has no metrics of members
        CHECK(check(cluster, words).status == 3);
        return;
    }
    check_until(cluster, words, ended_ok);
    std::string leader;
    REQUIRE(test::wait_until(3min, [&] { // a busy broker does not always tell
        auto const told = test::run_rmqha(
            {"--context", cluster.name(), "queue", "status", queue.name(), "--format", "json", "--deadline", "1m"});
        auto const status = nlohmann::json::parse(told.output, nullptr, false);
        leader = status.is_object() ? status.at("queues").at(0).at("leader").get<std::string>() : "";
        return !leader.empty();
    }));
    int const follower = leader == "rabbit2@localhost" ? 3 : 2;
    auto const member = [&](char const* what) {
        cluster.tool(follower,
                     {"rabbitmqctl", "eval", fmt::format("sys:{}(list_to_atom(\"%2F_{}\")).", what, queue.name())});
    };
    member("suspend");
    REQUIRE(
        test::run_rmqha({"--context", cluster.name(), "publish", "--routing-key", queue.name(), "--repeat", "500", "x"})
            .status == 0);
    auto const lagging = fmt::format("rabbit{}@localhost is ", follower);
    auto const behind = check_until(cluster, words, [&](auto const& answer) { // the other may be behind for a moment
        return answer.status == 1 && answer.output.find(lagging) != std::string::npos;
    });
    CHECK_THAT(behind.output, Catch::Contains("log entries behind the leader"));
    member("resume");
    check_until(cluster, words, ended_ok);
}

TEST_CASE("monitor check tells that stable feature flags are off, until they are enabled", "[own]")
{
    auto const server = test::server_under_test();
    if (server.version.starts_with("3.")) {
        test::skip("RabbitMQ 3 always starts with all stable feature flags");
        return;
    }
    test::OwnCluster const node(server);
    auto const flags = [&] {
        return test::run_rmqha({"--context", node.name(), "monitor", "check", "FEATURE-FLAGS-OFF"});
    };
    CHECK(test::wait_until(3min, [&] { return flags().status == 0; }));
    node.tool({"rabbitmqctl", "stop_app"});
    node.tool({"rabbitmqctl", "eval", "application:set_env(rabbit, forced_feature_flags_on_init, [quorum_queue])."});
    node.tool({"rabbitmqctl", "reset"});
    node.tool({"rabbitmqctl", "start_app"});
    base::Finished off;
    CHECK(test::wait_until(3min, [&] {
        off = flags();
        return off.status == 1;
    }));
    INFO(off.output << off.errors);
    CHECK_THAT(off.output, Catch::Contains("stable feature flags are disabled: "));
    node.tool({"rabbitmqctl", "enable_feature_flag", "all"});
    CHECK(test::wait_until(3min, [&] { return flags().status == 0; }));
}

TEST_CASE("monitor check tells that nothing listens where AMQP is expected", "[live]")
{
    test::LiveCluster const cluster;
    auto const seen_at = [&](std::uint16_t port) {
        std::vector<std::string> arguments{"monitor",    "check", "listeners", "--user", cluster.credentials().user,
                                           "--deadline", "1m"};
        for (auto node : cluster.nodes()) {
            node.port = node.name == "rabbit2@localhost" ? port : node.port;
            arguments.insert(arguments.end(), {"--node", config::to_text(node)});
        }
        return test::run_rmqha(arguments, {"RMQHA_PASSWORD=" + cluster.credentials().password});
    };
    auto const missing = seen_at(1);
    INFO(missing.output);
    if (tells_little(cluster)) {
        CHECK(missing.status == 3);
        return;
    }
    CHECK(missing.status == 2);
    CHECK_THAT(missing.output,
               Catch::Contains("LISTENER-MISSING rabbit2@localhost: no listener on port 1; the node listens on "));
    CHECK(seen_at(cluster.nodes()[1].port).status == 0);
}
