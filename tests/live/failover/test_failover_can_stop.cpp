// failover can-stop: each reason for a no, caused and seen gone.
#include "base/file.hpp"
#include "release/features.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

using Words = std::vector<std::string>;

/// A vhost with the queues of one test.
class Stopping {
public:
    test::LiveCluster cluster;
    test::TemporaryVhost vhost{cluster};
    bool const mirrors = cluster.version().starts_with("3.");
    bool const streams = !cluster.version().starts_with("3.8.");

    /// The queue's leader is on the node asked.
    void declare(int node, std::string const& name, json arguments, bool durable = true)
    {
        auto const made = cluster.manage(node, "PUT", "/api/queues/" + vhost.name() + "/" + name,
                                         json{{"durable", durable}, {"arguments", std::move(arguments)}}.dump());
        INFO(made.body);
        REQUIRE(made.status == 201);
    }

    base::Finished ask(Words const& words) const
    {
        Words all{"--context", cluster.name(), "failover", "can-stop"};
        all.insert(all.end(), words.begin(), words.end());
        return test::run_rmqha(all);
    }

    json report(Words words) const
    {
        words.insert(words.end(), {"--format", "json"});
        return json::parse(ask(words).output, nullptr, false);
    }

    /// Asks until the exit status is this one, and returns that answer; figures follow what happens by some seconds.
    base::Finished until(int status, Words const& words) const
    {
        base::Finished answer;
        bool const came = test::wait_until(3min, [&] {
            answer = ask(words);
            return answer.status == status;
        });
        INFO("still not " << status << " after 3 minutes: " << answer.output << answer.errors);
        REQUIRE(came);
        return answer;
    }

    /// Asks until the report is as wanted.
    json until(Words const& words, std::function<bool(json const&)> const& wanted) const
    {
        json last;
        bool const came = test::wait_until(3min, [&] {
            last = report(words);
            return last.is_object() && wanted(last);
        });
        INFO("still not as wanted after 3 minutes: " << last.dump(2));
        REQUIRE(came);
        return last;
    }

    /// Whether there is an objection of this code and severity to a queue of the vhost; to the cluster, with "".
    bool objects(json const& report, std::string const& code, std::string const& severity,
                 std::string const& queue = {}) const
    {
        auto const& objections = report.at("answers").at(0).at("objections");
        return std::any_of(objections.begin(), objections.end(), [&](json const& one) {
            bool const about =
                queue.empty() ? one.at("queue").is_null() : one.at("queue") == queue && one.at("vhost") == vhost.name();
            return one.at("code") == code && one.at("severity") == severity && about;
        });
    }
};

json const k_quorum{{"x-queue-type", "quorum"}};
json const k_classic{{"x-queue-type", "classic"}};
json const k_stream{{"x-queue-type", "stream"}};

} // namespace

TEST_CASE("failover can-stop: one node of three may go, two may not while a quorum queue has members there",
          "[live][main]")
{
    Stopping stopping;
    stopping.declare(1, "orders", k_quorum);
    stopping.until(0, {"rabbit1"});
    stopping.until(1, {"rabbit1", "rabbit2@localhost"});
    stopping.until({"rabbit1", "rabbit2"}, [&](json const& now) {
        return now.at("verdict") == "no" && stopping.objects(now, "STOP-QUEUE-MAJORITY", "CRITICAL", "orders") &&
               now.at("survives_any_one").at("verdict") == "yes";
    });
    stopping.until(1, {"rabbit1", "rabbit2", "rabbit3"});
    stopping.until({"rabbit1", "rabbit2", "rabbit3"},
                   [&](json const& now) { return stopping.objects(now, "STOP-NO-NODE-LEFT", "CRITICAL"); });
    auto const each = stopping.until(0, {}); // on its own
    CHECK_THAT(each.output, Contains("3 of 3 nodes can be stopped, one at a time"));

    stopping.cluster.remove("/api/queues/" + stopping.vhost.name() + "/orders");
    stopping.until({"rabbit1", "rabbit2"}, [&](json const& now) {
        return !stopping.objects(now, "STOP-QUEUE-MAJORITY", "CRITICAL", "orders");
    });
}

TEST_CASE("failover can-stop: the nodes left must be enough for the metadata store", "[live]")
{
    Stopping stopping;
    Words const two{"rabbit1", "rabbit2", "--deadline",
                    "2m"}; // a busy machine takes long to start the node's own tools
    auto const report = stopping.until(two, [](json const& now) { return now.at("verdict") != "unknown"; });
    bool const khepri = stopping.cluster.uses_khepri();
    REQUIRE(stopping.objects(report, "STOP-METADATA-MAJORITY", "CRITICAL") == khepri);
    if (khepri) {
        return; // there is no handling of partitions to choose
    }
    // Asked of the node's own tools: partitions are ignored, and one node goes on.
    INFO(report.dump(2));
    CHECK_FALSE(stopping.objects(report, "STOP-PARTITION-HANDLING", "UNKNOWN"));
    CHECK_FALSE(stopping.objects(report, "STOP-PARTITION-HANDLING", "CRITICAL"));
    test::TemporaryFolder const folder;
    base::write_file(folder / "environment", R"({"rabbit": {"cluster_partition_handling": "pause_minority"}})");
    auto words = two;
    words.insert(words.end(), {"--environment", (folder / "environment").string()});
    stopping.until(words,
                   [&](json const& now) { return stopping.objects(now, "STOP-PARTITION-HANDLING", "CRITICAL"); });
}

TEST_CASE("failover can-stop: a node that does not exist is named, and the nearest", "[live]")
{
    test::LiveCluster const cluster;
    auto const answer = test::run_rmqha({"--context", cluster.name(), "failover", "can-stop", "rabit2@localhost"});
    CHECK(answer.status == 65);
    CHECK_THAT(answer.errors, Contains("no such node: \"rabit2@localhost\""));
    CHECK_THAT(answer.errors, Contains("Did you mean \"rabbit2@localhost\"?"));
    auto const several = test::run_rmqha({"--context", cluster.name(), "failover", "can-stop", "localhost"});
    CHECK(several.status == 65);
    CHECK_THAT(several.errors, Contains("is ambiguous: "));
}

TEST_CASE("failover can-stop: a node down already makes the next one too many, until it is back", "[cluster][main]")
{
    Stopping stopping;
    stopping.declare(1, "orders", k_quorum);
    stopping.until(0, {"rabbit2"});
    stopping.cluster.kill(3);
    stopping.until(1, {"rabbit2"});
    stopping.until({"rabbit2"}, [&](json const& now) {
        return stopping.objects(now, "STOP-QUEUE-MAJORITY", "CRITICAL", "orders") &&
               stopping.objects(now, "STOP-NODE-DOWN", "WARNING") && now.at("survives_any_one").at("verdict") == "no";
    });
    stopping.until(0, {"rabbit3"}); // it is gone already
    stopping.cluster.restart(3);
    // Killed so soon, it may have lost what it knew of the queue, and hears of it with the next message.
    REQUIRE(test::run_rmqha({"--context", stopping.cluster.name(), "--vhost", stopping.vhost.name(), "publish", "-r",
                             "orders", "x"})
                .status == 0);
    stopping.until(0, {"rabbit2"});
    stopping.until({"rabbit2"}, [](json const& now) { return now.at("survives_any_one").at("verdict") == "yes"; });
}

TEST_CASE("failover can-stop: streams need the nodes that are left to their coordinator", "[cluster]")
{
    Stopping stopping;
    if (!release::has(stopping.cluster.version(), release::Feature::stream_coordinator_memory)) {
        test::skip("this RabbitMQ does not report the stream coordinator");
        return;
    }
    stopping.declare(1, "log", k_stream);
    stopping.until(0, {"rabbit2"});
    stopping.cluster.tool(1, {"rabbitmqctl", "eval",
                              "ra:stop_server(coordination, {rabbit_stream_coordinator, node()})."});
    stopping.until({"rabbit2"}, [&](json const& now) {
        return now.at("verdict") == "no" && stopping.objects(now, "STOP-STREAM-COORDINATOR", "CRITICAL");
    });
    stopping.cluster.restart(1);
    stopping.until(0, {"rabbit2"});
}

TEST_CASE("failover can-stop: while a node is frozen there is no yes for another", "[cluster]")
{
    Stopping stopping;
    stopping.declare(1, "orders", k_quorum);
    stopping.until(0, {"rabbit2"});
    stopping.cluster.pause(3);
    auto const answer = stopping.ask({"rabbit2", "--deadline", "8s"});
    INFO(answer.output << answer.errors);
    CHECK((answer.status == 1 || answer.status == 3)); // 3: the list of queues has not come
    CHECK_THAT(answer.output, Contains("rabbit3@localhost"));
    stopping.cluster.resume(3);
    stopping.until(0, {"rabbit2"});
}

TEST_CASE("failover can-stop: queues without a replica are warnings, and a no when asked strictly", "[live]")
{
    Stopping stopping;
    stopping.declare(2, "jobs", k_classic);
    stopping.declare(2, "replies", k_classic, false);
    stopping.until(0, {"rabbit2"});
    stopping.until({"rabbit2"}, [&](json const& now) {
        return stopping.objects(now, "STOP-QUEUE-OFFLINE", "WARNING", "jobs") &&
               stopping.objects(now, "STOP-QUEUE-DELETED", "WARNING", "replies");
    });
    stopping.until(1, {"rabbit2", "--strict"});
    Words const strict{"rabbit2", "--strict"};
    stopping.until(strict, [&](json const& now) {
        return stopping.objects(now, "STOP-QUEUE-OFFLINE", "CRITICAL", "jobs") &&
               stopping.objects(now, "STOP-QUEUE-DELETED", "CRITICAL", "replies");
    });
    stopping.until({"rabbit3", "--strict"}, [&](json const& now) {
        return now.at("verdict") != "unknown" && !stopping.objects(now, "STOP-QUEUE-OFFLINE", "CRITICAL", "jobs");
    });
    stopping.cluster.remove("/api/queues/" + stopping.vhost.name() + "/jobs");
    stopping.cluster.remove("/api/queues/" + stopping.vhost.name() + "/replies");
    stopping.until(strict, [&](json const& now) {
        return !stopping.objects(now, "STOP-QUEUE-OFFLINE", "CRITICAL", "jobs") &&
               !stopping.objects(now, "STOP-QUEUE-DELETED", "CRITICAL", "replies");
    });
}

TEST_CASE("failover can-stop: a stream is judged by its members, where the list does not tell them too", "[live]")
{
    Stopping stopping;
    if (!stopping.streams) {
        test::skip("RabbitMQ 3.8 has no streams");
        return;
    }
    stopping.declare(1, "events", k_stream);
    stopping.until(0, {"rabbit2"});
    stopping.until(1, {"rabbit2", "rabbit3"});
    stopping.until({"rabbit2", "rabbit3"}, [&](json const& now) {
        return stopping.objects(now, "STOP-QUEUE-MAJORITY", "CRITICAL", "events") &&
               stopping.objects(now, "STOP-STREAM-COORDINATOR", "CRITICAL");
    });
}

TEST_CASE("failover can-stop: the last synchronised mirror must stay, until another is synchronised", "[live]")
{
    Stopping stopping;
    if (!stopping.mirrors) {
        test::skip("RabbitMQ 4 has no mirrors");
        return;
    }
    auto const& vhost = stopping.vhost.name();
    auto const& context = stopping.cluster.name();
    stopping.declare(1, "orders", json::object());
    REQUIRE(test::run_rmqha({"--context", context, "--vhost", vhost, "publish", "-r", "orders", "x"}).status == 0);
    auto const policy =
        stopping.cluster.manage(1, "PUT", "/api/policies/" + vhost + "/mirrored",
                                R"({"pattern": "", "definition": {"ha-mode": "all", "ha-sync-mode": "manual"}})");
    REQUIRE(policy.status == 201);
    stopping.until(1, {"rabbit1"});
    stopping.until({"rabbit1"},
                   [&](json const& now) { return stopping.objects(now, "STOP-LAST-MIRROR", "CRITICAL", "orders"); });
    stopping.until(0, {"rabbit2"});
    auto const synced = test::run_rmqha({"--context", context, "--vhost", vhost, "queue", "sync", "orders"});
    INFO(synced.output << synced.errors);
    REQUIRE(synced.status == 0);
    stopping.until(0, {"rabbit1"});
}

TEST_CASE("failover can-stop: an alarm on a node that stays is a no, and gone with it", "[cluster]")
{
    Stopping stopping;
    stopping.until(0, {"rabbit2"});
    stopping.cluster.tool(1, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.0001"});
    stopping.until(1, {"rabbit2"});
    stopping.until({"rabbit2"}, [&](json const& now) { return stopping.objects(now, "STOP-ALARM", "CRITICAL"); });
    stopping.until({"rabbit1"}, [&](json const& now) { return stopping.objects(now, "STOP-ALARM", "WARNING"); });
    stopping.cluster.tool(1, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.4"});
    stopping.until(0, {"rabbit2"});
}

TEST_CASE("failover can-stop: a node in maintenance counts as gone, and may itself be stopped", "[cluster]")
{
    Stopping stopping;
    stopping.declare(1, "orders", k_quorum);
    stopping.until(0, {"rabbit3"});
    stopping.cluster.tool(2, {"rabbitmq-upgrade", "drain"});
    stopping.until(1, {"rabbit3"});
    stopping.until({"rabbit3"},
                   [&](json const& now) { return stopping.objects(now, "STOP-QUEUE-MAJORITY", "CRITICAL", "orders"); });
    stopping.until(0, {"rabbit2"});
    stopping.cluster.tool(2, {"rabbitmq-upgrade", "revive"});
    stopping.until(0, {"rabbit3"});
}

TEST_CASE("failover can-stop: the tag monitoring is enough, with a permission in each vhost", "[live]")
{
    Stopping stopping;
    auto& cluster = stopping.cluster;
    stopping.declare(1, "orders", k_quorum);
    auto const name = test::unique_name("watcher");
    auto const put = [&](std::string const& path, json const& body) {
        auto const made = cluster.manage(1, "PUT", path, body.dump());
        INFO(path << made.body);
        REQUIRE((made.status == 201 || made.status == 204));
    };
    base::Finished answer;
    auto const until = [&](int status) {
        bool const came = test::wait_until(3min, [&] {
            answer = test::run_rmqha({"--context", cluster.name(), "failover", "can-stop", "rabbit2", "--user", name},
                                     {"RMQHA_PASSWORD=secret"});
            return answer.status == status;
        });
        INFO(answer.output << answer.errors);
        REQUIRE(came);
    };
    json const nothing{{"configure", "^$"}, {"write", "^$"}, {"read", "^$"}};
    put("/api/users/" + name, {{"password", "secret"}, {"tags", "monitoring"}});
    put("/api/permissions/%2F/" + name, nothing);
    until(3);
    CHECK_THAT(answer.output, Contains("this user may not see the queues of " + stopping.vhost.name()));
    auto const list = [&](std::vector<std::string> const& which) {
        std::vector<std::string> words{"--context", cluster.name(), "--user", name, "queue", "list"};
        words.insert(words.end(), which.begin(), which.end());
        return test::run_rmqha(words, {"RMQHA_PASSWORD=secret"});
    };
    CHECK(test::wait_until(3min, [&] { return list({"--vhost", stopping.vhost.name()}).status == 77; }));
    CHECK(test::wait_until(3min, [&] {
        auto const all = list({"--all-vhosts"});
        return all.status == 3 && Contains("the queues of " + stopping.vhost.name()).match(all.errors);
    }));
    CHECK(test::wait_until(3min, [&] { // not "balanced already"
        return test::run_rmqha({"--context", cluster.name(), "--user", name, "queue", "rebalance", "--dry-run"},
                               {"RMQHA_PASSWORD=secret"})
                   .status == 77;
    }));
    put("/api/permissions/" + stopping.vhost.name() + "/" + name, nothing);
    until(0);
    cluster.remove("/api/users/" + name);
}
