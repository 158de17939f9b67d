// Findings that no other test causes, each seen and seen to go.
#include "live/exporter.hpp"
#include "monitored.hpp"

#include "support/catch.hpp"
#include "support/own_cluster.hpp"
#include "support/running_rmqha.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <sys/resource.h>

#include <optional>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;
using test::has;
using test::is_ok;
using test::Monitored;

namespace {

/// Figures of a node may be 5 s old: asks until this is found, or not any more.
auto finds(std::string const& code, std::string const& severity, std::string const& object = {})
{
    return [=](json const& status) { return has(status, code, severity, object); };
}
/// What could not be looked for may be there.
auto finds_no(std::string const& code, std::string const& object = {})
{
    return [=](json const& status) {
        auto const& findings = status.at("findings");
        return std::none_of(findings.begin(), findings.end(), [&](auto const& finding) {
            return finding.at("severity") == "UNKNOWN" ||
                   (finding.at("code") == code && (object.empty() || finding.at("object") == object));
        });
    };
}

void tell(Monitored& monitored, int number, std::vector<std::string> argv)
{
    argv.insert(argv.begin(), "rabbitmqctl");
    monitored.cluster.tool(number, argv);
}

/// PUTs something into a vhost.
void put(Monitored& monitored, std::string const& path, std::string const& body)
{
    auto const status = monitored.cluster.manage(1, "PUT", path, body).status;
    INFO(path);
    REQUIRE((status == 201 || status == 204));
}

std::string in_vhost(test::TemporaryVhost const& vhost, std::string const& queue)
{
    return fmt::format("queue \"{}\" in vhost \"{}\"", queue, vhost.name());
}

} // namespace

TEST_CASE("memory and disk near their limits are found, and a disk alarm", "[live]")
{
    Monitored monitored;
    Monitored::Words const levels{"--memory-usage-max", "30", "--disk-usage-max", "10"};
    auto const healthy = monitored.json_until(is_ok, levels);
    auto const figure = [&](char const* name) { return healthy.at("nodes")[1].at(name).get<std::uint64_t>(); };

    auto const twice = std::to_string(figure("memory_used_bytes") * 2); // so that it uses half
    tell(monitored, 2, {"set_vm_memory_high_watermark", "absolute", twice});
    monitored.json_until(finds("MEMORY-HIGH", "WARNING", "rabbit2@localhost"), levels);
    tell(monitored, 2, {"set_vm_memory_high_watermark", "0.6"});
    monitored.json_until(is_ok, levels);

    auto const free = figure("disk_free_bytes");
    tell(monitored, 2, {"set_disk_free_limit", std::to_string(free / 5)});
    monitored.json_until(finds("DISK-LOW", "WARNING", "rabbit2@localhost"), levels);
    tell(monitored, 2, {"set_disk_free_limit", std::to_string(free * 2)});
    monitored.json_until(finds("ALARM-DISK", "CRITICAL", "rabbit2@localhost"), levels);
    tell(monitored, 2, {"set_disk_free_limit", "50MB"});
    monitored.json_until(is_ok, levels);
}

TEST_CASE("a queue that has lost a copy, and messages nobody fetches, are found", "[live]")
{
    Monitored monitored;
    test::TemporaryQueue const queue(monitored.cluster, "lonely");
    auto const label = fmt::format("queue \"{}\" in vhost \"/\"", queue.name());
    auto const& context = monitored.cluster.name();
    // Led by the node that is asked, the first.
    put(monitored, "/api/queues/%2F/" + queue.name(), R"({"durable": true, "arguments": {"x-queue-type": "quorum"}})");
    Monitored::Words const three{"--replicas", "3"};
    auto const change = [&](char const* what) {
        monitored.cluster.tool(1, {"rabbitmq-queues", what, "--vhost", "/", queue.name(), "rabbit3@localhost"});
    };
    monitored.json_until(finds_no("QUEUE-UNDER-REPLICATED", label), three);
    change("delete_member");
    monitored.json_until(finds("QUEUE-UNDER-REPLICATED", "WARNING", label), three);
    change("add_member");
    monitored.json_until(finds_no("QUEUE-UNDER-REPLICATED", label), three);

    REQUIRE(test::run_rmqha({"--context", context, "publish", "-r", queue.name(), "x"}).status == 0);
    monitored.json_until(finds("QUEUE-NO-CONSUMER", "WARNING", label));
    // Until it is empty: on a busy machine an acknowledgement may be lost with its connection, and the message waits
    // again.
    monitored.json_until([&](json const& status) {
        test::run_rmqha({"--context", context, "consume", queue.name(), "--idle-timeout", "1s"});
        return finds_no("QUEUE-NO-CONSUMER")(status);
    });
}

TEST_CASE("leaders that are all on one node are found, until they are spread", "[live]")
{
    Monitored monitored;
    test::TemporaryVhost const vhost(monitored.cluster);
    constexpr int k_enough = 24; // ten more than an equal share, and by half, also when a few have moved
    for (int i = 0; i < k_enough; ++i) {
        put(monitored, fmt::format("/api/queues/{}/q{}", vhost.name(), i),
            R"({"durable": true, "arguments": {"x-queue-type": "quorum", "x-queue-leader-locator": "client-local"}})");
    }
    monitored.json_until(finds("LEADERS-SKEWED", "WARNING", "rabbit1@localhost"));
    REQUIRE(test::wait_until(3min, [&] {
        return test::run_rmqha({"--context", monitored.cluster.name(), "queue", "rebalance", "--yes"}).status == 0;
    }));
    monitored.json_until(finds_no("LEADERS-SKEWED"));
}

TEST_CASE("mirrors that are not synchronised are found, and critical after a time", "[live]")
{
    Monitored monitored;
    if (!monitored.cluster.version().starts_with("3.")) {
        test::skip("RabbitMQ 4 has no mirrors");
        return;
    }
    test::TemporaryVhost const vhost(monitored.cluster);
    put(monitored, "/api/queues/" + vhost.name() + "/q", R"({"durable": true})");
    auto const& context = monitored.cluster.name();
    REQUIRE(test::run_rmqha({"--context", context, "--vhost", vhost.name(), "publish", "-r", "q", "x"}).status == 0);
    put(monitored, "/api/policies/" + vhost.name() + "/mirrored",
        R"({"pattern": "", "definition": {"ha-mode": "all", "ha-sync-mode": "manual"}})");
    monitored.json_until(finds("MIRROR-UNSYNCED", "WARNING", in_vhost(vhost, "q")));

    test::TemporaryFolder const folder;
    auto const check = [&] {
        return test::run_rmqha({"--context", context, "monitor", "check", "MIRROR-UNSYNCED", "--mirror-sync-delay-max",
                                "1s", "--state-file", (folder / "state").string(), "--deadline", "1m"});
    };
    CHECK(check().status == 1);
    CHECK(test::wait_until(3min, [&] { return check().status == 2; }));
    {
        test::Variable const soon("RMQHA_THRESHOLDS_MIRROR_SYNC_DELAY_MAX", "1s");
        test::Exporter const exporter(monitored.cluster, {"--interval", "1s"});
        CHECK(exporter.until("rmqha_findings{code=\"MIRROR-UNSYNCED\",severity=\"CRITICAL\"}", 1));
    }
    base::Finished synced;
    bool const all = test::wait_until(3min, [&] { // a mirror that comes when it has begun is left out
        synced = test::run_rmqha({"--context", context, "--vhost", vhost.name(), "queue", "sync", "q"});
        return synced.status == 0;
    });
    INFO(synced.output << synced.errors);
    REQUIRE(all);
    monitored.json_until(finds_no("MIRROR-UNSYNCED"));
    CHECK(test::wait_until(3min, [&] { return check().status == 0; }));
}

TEST_CASE("a node in maintenance is found, and one that runs another version", "[cluster]")
{
    Monitored monitored;
    auto& cluster = monitored.cluster;
    monitored.json_until(is_ok);
    cluster.tool(2, {"rabbitmq-upgrade", "drain"});
    // Up to RabbitMQ 3.12 nobody tells: its port is closed, and the peers see it running.
    bool const told = !cluster.version().starts_with("3.8.") && !cluster.version().starts_with("3.10.");
    monitored.json_until(finds(told ? "NODE-MAINTENANCE" : "NODE-UNREACHABLE", "WARNING", "rabbit2@localhost"));
    cluster.tool(2, {"rabbitmq-upgrade", "revive"});
    monitored.json_until(is_ok);

    // Its sixth element is the version that the node takes itself for.
    auto const pretend = [&](std::string const& version) {
        tell(monitored, 2,
             {"eval", fmt::format("[{{K, A}}] = ets:lookup(ac_tab, {{loaded, rabbit}}), "
                                  "ets:insert(ac_tab, {{K, setelement(6, A, \"{}\")}}).",
                                  version)});
    };
    pretend("3.99.0");
    monitored.json_until(finds("VERSIONS-MIXED", "WARNING"));
    pretend(cluster.version());
    monitored.json_until(is_ok);
}

TEST_CASE("a stream without a majority is down, though its leader runs", "[cluster]")
{
    Monitored monitored;
    auto& cluster = monitored.cluster;
    if (cluster.version().starts_with("3.8.")) {
        test::skip("RabbitMQ 3.8 has no streams");
        return;
    }
    test::TemporaryVhost const vhost(cluster);
    put(monitored, "/api/queues/" + vhost.name() + "/log",
        R"({"durable": true, "arguments": {"x-queue-type": "stream"}})");
    base::Finished answer;
    auto const until = [&](std::vector<std::string> arguments, int status, std::string const& text) {
        arguments.insert(arguments.begin(), {"--context", cluster.name(), "--vhost", vhost.name(), "queue"});
        bool const came = test::wait_until(3min, [&] { // one look may not come to its end while nodes die
            answer = test::run_rmqha(arguments);
            return answer.status == status && answer.output.find(text) != std::string::npos;
        });
        INFO(answer.output << answer.errors);
        CHECK(came);
    };
    until({"status", "log"}, 0, "OK");
    // In order: killed this soon after the first stream, a node of 4.3 forgets that it has part in making streams.
    tell(monitored, 2, {"stop_app"});
    tell(monitored, 3, {"stop_app"});
    until({"status", "log"}, 1, "QUEUE-DOWN: 1 of 3 members online");
    until({"status", "log", "--wait", "healthy", "--deadline", "5s"}, 75, "QUEUE-DOWN");
    until({"list", "--leaderless"}, 0, "log");
    until({"list", "--on-node", "rabbit3@localhost"}, 0, "log");
    tell(monitored, 2, {"start_app"});
    tell(monitored, 3, {"start_app"});
}

TEST_CASE("nodes that do not see each other are found, and the partition once they do again", "[cluster]")
{
    Monitored monitored;
    monitored.json_until(is_ok);
    CHECK(monitored.until({"views"}, 0, ""));
    bool const has_partitions = !monitored.cluster.uses_khepri();
    test::Isolated isolated(monitored.cluster, 3);
    monitored.json_until(finds("VIEWS-DISAGREE", "CRITICAL"));
    json divided;
    CHECK(test::wait_until(3min, [&] {
        auto const answer = monitored.run({"views", "--format", "json"});
        divided = json::parse(answer.output, nullptr, false);
        return answer.status == 1 && divided.at("nodes")[2].at("not_running").size() == 2;
    }));
    INFO(divided.dump(2));
    CHECK(divided.at("agree") == false);
    CHECK(has(divided, "VIEWS-DISAGREE", "CRITICAL"));
    json parted; // as failover detect sees it
    CHECK(test::wait_until(3min, [&] {
        auto const answer =
            test::run_rmqha({"--context", monitored.cluster.name(), "failover", "detect", "--format", "json"});
        parted = json::parse(answer.output, nullptr, false);
        return answer.status == 1 &&
               std::ranges::all_of(parted.at("nodes"),
                                   [](json const& node) { return node.at("state") == "partitioned"; }) &&
               parted.at("nodes")[2].at("partitioned_from").size() == 2;
    }));
    INFO(parted.dump(2));
    // For a moment the other two may miss each other as well.
    CHECK(parted.at("nodes")[0].at("partitioned_from").dump().find("rabbit3@localhost") != std::string::npos);
    isolated.reconnect();
    if (has_partitions) {
        monitored.json_until(finds("PARTITION", "CRITICAL"));
    }
    isolated.heal();
    monitored.json_until(is_ok);
    CHECK(monitored.until({"views"}, 0, ""));
}

TEST_CASE("a side that pauses or restarts itself after a partition is not called well, and is found back", "[own]")
{
    auto const server = test::server_under_test();
    if (!server.version.starts_with("3.10.")) {
        test::skip("runs on RabbitMQ 3.10 only: later ones advise against both modes, and 4.3 has neither");
        return;
    }
    test::OwnCluster const own(server, {"--nodes", "3"});
    Monitored monitored(own.name());
    for (std::string const handling : {"pause_minority", "autoheal"}) {
        CAPTURE(handling);
        for (int number = 1; number <= 3; ++number) {
            tell(monitored, number,
                 {"eval", fmt::format("application:set_env(rabbit, cluster_partition_handling, {}).", handling)});
        }
        monitored.json_until(is_ok);
        test::Isolated isolated(monitored.cluster, 3);
        if (handling == "pause_minority") {
            monitored.json_until(finds("NODE-DOWN", "CRITICAL", "rabbit3@localhost"));
        } else {
            monitored.json_until(finds("VIEWS-DISAGREE", "CRITICAL"));
        }
        isolated.reconnect();
        // As a rule without anybody's help; but 3.10 does not always come to an end with autoheal, and then answers no
        // question about partitions, so that it is never called well. Once is enough: it may begin another round.
        if (test::wait_until(2min, [&] { return monitored.status().output.find("OK  score") != std::string::npos; })) {
            isolated.leave();
        } else {
            isolated.heal();
            monitored.json_until(is_ok);
        }
    }
}

namespace {

/// What is started meanwhile may have so many files open.
class OpenFiles {
public:
    explicit OpenFiles(rlim_t most)
    {
        ::getrlimit(RLIMIT_NOFILE, &m_before);
        rlimit const low{.rlim_cur = most, .rlim_max = m_before.rlim_max};
        REQUIRE(::setrlimit(RLIMIT_NOFILE, &low) == 0);
    }
    OpenFiles(OpenFiles const&) = delete;
    OpenFiles& operator=(OpenFiles const&) = delete;
    ~OpenFiles() { ::setrlimit(RLIMIT_NOFILE, &m_before); }

private:
    rlimit m_before{};
};

} // namespace

TEST_CASE("file descriptors and sockets that run out are found", "[own]")
{
    auto const server = test::server_under_test();
    bool const counts_sockets = server.version.starts_with("3."); // later brokers do not
    std::optional<OpenFiles> low(1024);
    test::OwnCluster const own(server);
    low.reset();
    Monitored monitored(own.name());
    Monitored::Words const options{"--descriptor-usage-max", "15"};
    auto const none = [](json const& status) {
        return finds_no("FDS-HIGH")(status) && !has(status, "SOCKETS-HIGH", "WARNING");
    };
    monitored.json_until(none, options);
    test::TemporaryFolder const folder;
    {
        test::RunningRmqha const pool({"--context", own.name(), "connect", "--pool", "300", "--hold", "10m"},
                                      folder.path());
        monitored.json_until(
            [&](json const& status) {
                return has(status, "FDS-HIGH", "WARNING") && has(status, "SOCKETS-HIGH", "WARNING") == counts_sockets;
            },
            options);
    }
    monitored.json_until(none, options);
}
