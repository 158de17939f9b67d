#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/live_connector.hpp"
#include "support/running_rmqha.hpp"
#include "support/scripted_server.hpp"
#include "support/skip.hpp"
#include "support/temporary_folder.hpp"
#include "support/terminal.hpp"

#include <nlohmann/json.hpp>

#include <csignal>
#include <fstream>
#include <set>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;

namespace {

using Words = std::vector<std::string>;

/// A vhost of its own with the queues of one test.
struct Queues {
    test::LiveCluster cluster;
    test::TemporaryVhost vhost{cluster};
    bool const mirrors = cluster.version().starts_with("3.");
    bool const streams = !cluster.version().starts_with("3.8.");

    base::Finished rmqha(Words arguments) const
    {
        arguments.insert(arguments.begin(), {"--context", cluster.name(), "--vhost", vhost.name()});
        return test::run_rmqha(arguments);
    }
    /// The queue's leader is on the node asked.
    void declare(int node, std::string const& name, json arguments)
    {
        auto const made = cluster.manage(node, "PUT", "/api/queues/" + vhost.name() + "/" + name,
                                         json{{"durable", true}, {"arguments", std::move(arguments)}}.dump());
        INFO(made.body);
        REQUIRE(made.status == 201);
    }
    void publish(std::string const& queue, int count) const
    {
        REQUIRE(rmqha({"publish", "-r", queue, "--repeat", std::to_string(count), "x"}).status == 0);
    }
    /// Of each queue, by name.
    std::map<std::string, json> list(Words more = {}) const
    {
        more.insert(more.begin(), {"queue", "list", "--format", "ndjson"});
        base::Finished answer;
        bool const told = test::wait_until(3min, [&] { // not at once while a node dies
            answer = rmqha(more);
            return answer.status == 0;
        });
        INFO(answer.errors);
        CHECK(told);
        std::map<std::string, json> queues;
        std::istringstream lines(answer.output);
        for (std::string line; std::getline(lines, line);) {
            auto one = json::parse(line);
            queues[one.at("name")] = one;
        }
        return queues;
    }
    std::set<std::string> names(Words const& more) const
    {
        std::set<std::string> result;
        for (auto const& [name, queue] : list(more)) {
            result.insert(name);
        }
        return result;
    }
    json status(std::string const& queue) const
    {
        base::Finished answer;
        bool const told = until([&] { // one look may not come to its end while a node dies
            answer = rmqha({"queue", "status", queue, "--format", "json"});
            return !answer.output.empty();
        });
        INFO(answer.errors);
        REQUIRE(told);
        return json::parse(answer.output).at("queues").at(0);
    }
    /// What is listed follows what happens by a few seconds.
    bool until(std::function<bool()> const& holds) const { return test::wait_until(3min, holds); }
};

json const k_quorum{{"x-queue-type", "quorum"}};
json const k_classic{{"x-queue-type", "classic"}};
json const k_stream{{"x-queue-type", "stream"}};
using Names = std::set<std::string>;

} // namespace

TEST_CASE("queues are listed with their kind, leader and messages, and by what is asked of them", "[live][main]")
{
    Queues queues;
    queues.declare(1, "orders.a", k_quorum);
    queues.declare(2, "orders.b", k_classic);
    queues.declare(3, "other", k_classic);
    queues.publish("orders.b", 7);
    REQUIRE(queues.until([&] { return queues.list().at("orders.b").at("messages") == 7; }));
    auto const all = queues.list();
    CHECK(all.size() == 3);
    CHECK(all.at("orders.a").at("type") == "quorum");
    CHECK(all.at("orders.a").at("members").size() == 3);
    CHECK_THAT(all.at("orders.b").at("leader").get<std::string>(), Catch::StartsWith("rabbit2@"));
    CHECK(queues.names({"^orders\\."}) == Names{"orders.a", "orders.b"});
    CHECK(queues.names({"--type", "classic"}) == Names{"orders.b", "other"});
    CHECK(queues.names({"--backlog", "7"}) == Names{"orders.b"});
    CHECK(queues.names({"--on-node", all.at("other").at("leader")}) == Names{"orders.a", "other"});
    // A member that takes over a second to answer counts as offline.
    CHECK(queues.until([&] { return queues.names({"--at-risk"}).empty(); }));
    auto const table = queues.rmqha({"queue", "list", "--sort", "messages", "--columns", "name,messages"});
    CHECK_THAT(table.output, Catch::Matches("NAME +MESSAGES\norders\\.b +7\n(.|\n)*"));
    CHECK(queues.rmqha({"queue", "list", "--on-node", "rabbit@nowhere"}).status == 1);
    CHECK(queues.rmqha({"queue", "status", "nothing"}).status == 1);
    CHECK(queues.rmqha({"queue", "status", "--pattern", "^nothing$"}).status == 1);
    if (queues.streams) { // whose members RabbitMQ 3.10 does not list
        queues.declare(1, "log", k_stream);
        CHECK(queues.until([&] {
            return queues.names({"--type", "stream", "--on-node", all.at("other").at("leader")}) == Names{"log"};
        }));
    }
}

TEST_CASE("a queue is declared with what it takes, and another of its name is shown beside it", "[live]")
{
    Queues queues;
    auto const declare = [&](Words more) {
        more.insert(more.begin(), {"queue", "declare"});
        return queues.rmqha(more);
    };
    auto const arguments = [&](std::string const& queue) {
        auto const told =
            queues.cluster.manage(1, "GET", "/api/queues/" + queues.vhost.name() + "/" + queue + "?disable_stats=true");
        return json::parse(told.body).at("arguments");
    };
    Words jobs{"jobs", "--max-length", "10", "--dead-letter-exchange", "", "--delivery-limit", "5"};
    json expected{
        {"x-queue-type", "quorum"}, {"x-max-length", 10}, {"x-dead-letter-exchange", ""}, {"x-delivery-limit", 5}};
    if (!queues.cluster.version().starts_with("3.8.")) { // whose quorum queues have neither
        jobs.insert(jobs.end(), {"--message-ttl", "1h", "--overflow", "reject-publish"});
        expected["x-message-ttl"] = 3'600'000;
        expected["x-overflow"] = "reject-publish";
    }
    auto const plan = [&](Words more) {
        more.emplace_back("--dry-run");
        return declare(more);
    };
    CHECK_THAT(plan(jobs).output, Contains("would declare quorum queue \"jobs\""));
    CHECK(declare(jobs).status == 0);
    CHECK(declare(jobs).status == 0); // it is there, and the same
    CHECK_THAT(plan(jobs).output, Contains("already exists"));
    CHECK(arguments("jobs") == expected);
    auto const other = declare({"jobs", "--max-length", "11"});
    CHECK(other.status == 65);
    CHECK_THAT(other.errors, Catch::Matches("(.|\n)*x-max-length +11 +10\n(.|\n)*") &&
                                 Catch::Matches("(.|\n)*x-delivery-limit +- +5\n(.|\n)*"));
    CHECK_THAT(other.errors, Contains("--if-compatible"));
    CHECK(plan({"jobs", "--max-length", "11"}).status == 65);
    CHECK(declare({"jobs", "--max-length", "11", "--if-compatible"}).status == 0);
    for (Words const& words : {Words{"jobs", "--type", "classic"}, {"jobs", "--type", "classic", "--if-compatible"}}) {
        for (auto const& kind : {declare(words), plan(words)}) {
            CHECK(kind.status == 65);
            CHECK_THAT(kind.errors, Contains("of another kind") && !Contains("--if-compatible"));
        }
    }
    CHECK_THAT(declare({std::string(256, 'q')}).errors, Contains("256 bytes long"));
    CHECK(declare({"short", "--type", "classic", "--transient", "--max-priority", "5"}).status == 0);
    CHECK(declare({"short", "--type", "classic", "--max-priority", "5", "--if-compatible"}).status == 65);
    REQUIRE(queues.cluster
                .manage(1, "PUT", "/api/queues/" + queues.vhost.name() + "/fleeting",
                        R"({"durable":true,"auto_delete":true,"arguments":{"x-queue-type":"classic"}})")
                .status == 201);
    for (auto const& fleeting : {declare({"fleeting", "--type", "classic"}), plan({"fleeting", "--type", "classic"})}) {
        CHECK(fleeting.status == 65);
        CHECK_THAT(fleeting.errors,
                   Catch::Matches("(.|\n)*auto_delete +false +true\n(.|\n)*") && Contains("of another kind"));
    }
    if (queues.streams) {
        CHECK(declare({"events", "--type", "stream", "--max-age", "7d", "--max-length-bytes", "1GB"}).status == 0);
        CHECK(arguments("events") ==
              json{{"x-queue-type", "stream"}, {"x-max-age", "604800s"}, {"x-max-length-bytes", 1'000'000'000}});
    }
}

TEST_CASE("a queue whose name no path can hold is listed and left alone, and no other suffers in its place", "[live]")
{
    Queues queues;
    std::string const red = "\x1b[31mred";
    for (std::string const& name : {std::string("."), std::string("contents"), red}) {
        REQUIRE(queues.rmqha({"queue", "declare", name, "--type", "classic"}).status == 0);
    }
    queues.publish("contents", 3);
    REQUIRE(queues.until([&] { return queues.names({}) == Names{".", "contents", red}; }));
    auto const purged = queues.rmqha({"queue", "purge", ".", "--yes"});
    CHECK(purged.status == 65);
    CHECK_THAT(purged.errors, Contains("cannot address this name; run rabbitmqctl purge_queue"));
    CHECK_THAT(queues.rmqha({"queue", "declare", "contents", "--type", "classic"}).output, Contains(": 3 messages"));
    auto const deleted = queues.rmqha({"queue", "delete", ".", red, "--yes"});
    CHECK(deleted.status == 3);
    CHECK_THAT(deleted.output, Contains("\\x1b[31mred") && !Contains("\x1b"));
    CHECK(queues.until([&] { return queues.names({}) == Names{".", "contents"}; }));
}

TEST_CASE("a dead node shows in the list and the status of its queues, and --wait sees them whole again",
          "[cluster][main]")
{
    Queues queues;
    queues.declare(3, "quorum", k_quorum);
    queues.declare(3, "alone", k_classic);
    queues.cluster.kill(3);
    REQUIRE(queues.until([&] { return queues.names({"--leaderless"}) == Names{"alone"}; }));
    REQUIRE(queues.until([&] { return queues.names({"--at-risk"}) == Names{"alone", "quorum"}; }));
    CHECK(queues.until([&] { return queues.rmqha({"queue", "status", "quorum"}).status == 1; }));
    auto const copies = queues.status("quorum").at("copies");
    CHECK(copies.size() == 3);
    CHECK(std::ranges::count_if(copies, [](json const& copy) { return copy.at("state") == "node down"; }) == 1);
    std::string told;
    for (std::string const deadline : {"5s", "30s", "2m"}) { // a busy broker may take longer than that for one look
        if (told.empty()) {
            auto const hasty =
                queues.rmqha({"queue", "status", "quorum", "alone", "--wait", "healthy", "--deadline", deadline});
            told = hasty.output;
            CHECK((told.empty() || hasty.status == 75));
        }
    }
    CHECK_THAT(told, Contains("QUEUE-DOWN"));
    queues.cluster.restart(3);
    auto const patient = queues.rmqha({"queue", "status", "quorum", "alone", "--wait", "healthy", "--deadline", "5m"});
    INFO(patient.output << patient.errors);
    CHECK(patient.status == 0);
}

TEST_CASE("a stream whose only replica runs is down with the majority of the cluster's nodes", "[cluster]")
{
    Queues queues;
    if (!queues.streams) {
        test::skip("RabbitMQ 3.8 has no streams");
        return;
    }
    queues.declare(1, "events", {{"x-queue-type", "stream"}, {"x-initial-cluster-size", 1}});
    queues.publish("events", 1);
    for (int const node : {2, 3}) { // in order: killed so soon, they would lose what they know of the coordinator
        queues.cluster.tool(node, {"rabbitmqctl", "stop_app"});
    }
    CHECK(queues.until([&] { return queues.rmqha({"queue", "status", "events"}).status == 1; }));
    CHECK(queues.rmqha({"publish", "-r", "events", "x", "--deadline", "5s"}).status != 0);
    for (int const node : {3, 2}) {
        queues.cluster.tool(node, {"rabbitmqctl", "start_app"});
    }
    CHECK(queues.until([&] { return queues.rmqha({"queue", "status", "events"}).status == 0; }));
    CHECK(queues.until([&] { return queues.rmqha({"publish", "-r", "events", "x"}).status == 0; }));
}

TEST_CASE("a member that has died on a node that runs counts neither for the queue's status nor for can-stop",
          "[live][main]")
{
    Queues queues;
    auto const& version = queues.cluster.version();
    if (version.starts_with("3.8.")) {
        test::skip("RabbitMQ 3.8 stops members in another way");
        return;
    }
    queues.declare(1, "orders", k_quorum);
    auto const member = [&](std::string const& what) {
        queues.cluster.tool(
            2, {"rabbitmqctl", "eval",
                "ra:" + what + "(quorum_queues, {list_to_atom(\"" + queues.vhost.name() + "_orders\"), node()})."});
    };
    auto const status_of = [&](Words const& words) { return queues.rmqha(words).status; };
    REQUIRE(queues.until([&] { return status_of({"failover", "can-stop", "rabbit3"}) == 0; }));
    member("stop_server");
    CHECK(queues.until([&] {
        auto const copies = queues.status("orders").at("copies");
        return std::ranges::any_of(copies, [](json const& copy) {
            return copy.at("node") == "rabbit2@localhost" && copy.at("state") == "offline";
        });
    }));
    CHECK(queues.until([&] { return status_of({"queue", "status", "orders"}) == 1; }));
    CHECK(queues.until([&] { return status_of({"failover", "can-stop", "rabbit3"}) == 1; }));
    member("restart_server");
    CHECK(status_of({"queue", "status", "orders", "--wait", "healthy", "--deadline", "5m"}) == 0);
}

TEST_CASE("declaring a delivery limit of -1 warns where the broker takes it for 0", "[live]")
{
    Queues const queues;
    auto const declared = queues.rmqha({"queue", "declare", "q", "--argument", "x-delivery-limit:int=-1", "--dry-run"});
    INFO(declared.errors);
    CHECK(declared.status == 0);
    CHECK(Contains("drops every message").match(declared.errors) == queues.cluster.version().starts_with("3."));
}

TEST_CASE("messages that came a moment ago are counted before a queue is deleted", "[live]")
{
    Queues queues;
    queues.declare(1, "fresh", k_quorum);
    for (int count = 1; count <= 3; ++count) { // the broker's statistics are renewed every 5 s
        queues.publish("fresh", 1);
        CHECK_THAT(queues.rmqha({"queue", "delete", "fresh"}).errors,
                   Contains("with " + std::to_string(count) + " message"));
    }
}

TEST_CASE("a queue that is full of dead letters is critical until their target exists", "[live]")
{
    Queues queues;
    if (!queues.streams) {
        test::skip("RabbitMQ 3.8 keeps no dead letters");
        return;
    }
    queues.declare(1, "stuck",
                   {{"x-queue-type", "quorum"},
                    {"x-dead-letter-exchange", ""},
                    {"x-dead-letter-routing-key", "target"},
                    {"x-dead-letter-strategy", "at-least-once"},
                    {"x-overflow", "reject-publish"},
                    {"x-message-ttl", 100},
                    {"x-max-length", 4}});
    queues.publish("stuck", 5); // one more than the limit is let in
    base::Finished answer;
    bool const found = queues.until([&] {
        answer = queues.rmqha({"monitor", "check", "backlog"});
        return answer.status == 2;
    });
    INFO(answer.output << answer.errors);
    REQUIRE(found);
    CHECK_THAT(answer.output, Contains("QUEUE-DEAD-LETTERS") && Contains("5 dead letters"));
    CHECK(queues.until([&] {
        auto const status = queues.rmqha({"queue", "status", "stuck"});
        return status.status == 1 && Contains("QUEUE-DEAD-LETTERS").match(status.output);
    }));
    CHECK(queues.rmqha({"queue", "status", "stuck", "--wait", "healthy", "--deadline", "3s"}).status == 75);
    CHECK(queues.rmqha({"publish", "-r", "stuck", "refused", "--deadline", "2s"}).status != 0);

    queues.declare(1, "target", k_quorum);
    // The broker tries again by itself every three minutes, and at once when a policy changes.
    REQUIRE(queues.rmqha({"policy", "set", "again", "^stuck$", "max-length=10", "--yes"}).status == 0);
    CHECK(queues.until([&] { return queues.rmqha({"monitor", "check", "backlog"}).status == 0; }));
}

TEST_CASE("queues are deleted and purged as planned, and what cannot be is said", "[live][main]")
{
    Queues queues;
    for (auto const* const name : {"t.1", "t.2", "keep"}) {
        queues.declare(1, name, k_classic);
    }
    queues.declare(1, "t.q", k_quorum);
    queues.publish("t.1", 3);
    REQUIRE(queues.until([&] { return queues.list().at("t.1").at("messages") == 3; }));

    auto const planned = queues.rmqha({"queue", "delete", "--pattern", "^t\\.", "--dry-run"});
    CHECK(planned.status == 0);
    CHECK_THAT(planned.output, Contains("t.1") && Contains("t.2") && Contains("t.q") && !Contains("keep"));
    CHECK(queues.rmqha({"queue", "delete", "t.1"}).status == 64); // nobody to ask
    CHECK(queues.rmqha({"queue", "delete", "t.1", "missing", "--yes"}).status == 1);
    CHECK(queues.list().size() == 4);

    auto const partly = queues.rmqha({"queue", "delete", "t.1", "t.2", "--if-empty", "--yes"});
    CHECK(partly.status == 3);
    CHECK_THAT(partly.output, Contains("\"t.2\"") && Contains("deleted"));
    CHECK_THAT(partly.errors, Contains("\"t.1\"") && Contains("not empty"));
    {
        test::TemporaryFolder const folder;
        test::RunningRmqha const consumer(
            {"--context", queues.cluster.name(), "--vhost", queues.vhost.name(), "consume", "t.q"}, folder.path());
        REQUIRE(queues.until([&] { return queues.list().at("t.q").at("consumers") == 1; }));
        auto const used = queues.rmqha({"queue", "delete", "t.q", "--if-unused", "--yes"});
        CHECK(used.status == 65);
        CHECK_THAT(used.errors, Contains("in use"));
        CHECK(queues.list().contains("t.q"));
    }

    CHECK(queues.rmqha({"queue", "purge", "t.1", "--yes"}).status == 0);
    CHECK(queues.rmqha({"consume", "t.1", "--idle-timeout", "1s"}).output.empty());
    CHECK(queues.rmqha({"queue", "delete", "t.1", "--if-empty", "--if-unused", "--yes"}).status == 0);
    CHECK(queues.rmqha({"queue", "delete", "--pattern", "^t\\.", "--yes", "--format", "json"}).status == 0);
    CHECK(queues.names({}) == Names{"keep"});
    if (queues.streams) {
        queues.declare(1, "s", {{"x-queue-type", "stream"}});
        CHECK_THAT(queues.rmqha({"queue", "purge", "s", "--yes"}).errors, Contains("cannot be purged"));
    }
}

TEST_CASE("a deletion counts what the queue holds now, and takes no more than was agreed to", "[live][main]")
{
    Queues queues;
    queues.declare(1, "jobs", k_classic);
    queues.publish("jobs", 20);
    base::SystemClock clock;
    base::Stop stop;
    auto const deadline = clock.now() + 3min;
    auto const worker =
        test::make_live_connector(queues.cluster, clock, stop, {.vhost = queues.vhost.name()}).connect(deadline);
    auto const ready = [&] { return worker.channel->declare_queue({.name = "jobs", .passive = true}, deadline).messages; };
    worker.channel->set_prefetch(5, deadline);
    worker.channel->consume("jobs", {}, deadline);
    REQUIRE(queues.until([&] { return ready() == 15; }));

    // At once: the broker's statistics do not have them yet.
    CHECK_THAT(queues.rmqha({"queue", "delete", "jobs"}).errors, Contains("with 20 messages (5 unacknowledged):"));
    CHECK_THAT(queues.rmqha({"queue", "delete", "jobs", "--dry-run"}).output, Contains(" 20 "));
    CHECK_THAT(queues.rmqha({"queue", "purge", "jobs"}).errors, Contains("with 15 messages:"));
    auto expected = 15U;
    for (auto const* const verb : {"purge", "delete"}) {
        test::Terminal terminal({test::rmqha_binary(), "--context", queues.cluster.name(), "--vhost", queues.vhost.name(),
                                 "queue", verb, "jobs"},
                                {.columns = 200});
        REQUIRE(terminal.shows("[y/N]"));
        queues.publish("jobs", 1);
        terminal.type("y\n");
        CHECK(terminal.wait(3min) == 1);
        CHECK_THAT(terminal.page().text(), Contains("it now has"));
        REQUIRE(ready() == ++expected);
    }
}

TEST_CASE("the count of a quorum queue includes its unacknowledged messages, once", "[live]")
{
    Queues queues;
    queues.declare(1, "jobs", k_quorum);
    queues.publish("jobs", 20);
    base::SystemClock clock;
    base::Stop stop;
    auto const deadline = clock.now() + 3min;
    auto const worker =
        test::make_live_connector(queues.cluster, clock, stop, {.vhost = queues.vhost.name()}).connect(deadline);
    worker.channel->set_prefetch(5, deadline);
    worker.channel->consume("jobs", {}, deadline);
    REQUIRE(queues.until([&] { return queues.list().at("jobs").at("messages") == 20; }));
    auto const planned = queues.rmqha({"queue", "delete", "jobs", "--dry-run", "--format", "json"});
    CHECK(json::parse(planned.output).at("queues").at(0).at("messages") == 20);
}

TEST_CASE("a deletion tells whose messages no longer arrive, and leaves a plugin's queue unless accepted", "[live]")
{
    Queues queues;
    queues.declare(1, "dead", k_classic);
    queues.declare(1, "work", {{"x-dead-letter-exchange", ""}, {"x-dead-letter-routing-key", "dead"}});
    CHECK_THAT(queues.rmqha({"queue", "delete", "dead", "--dry-run"}).output, Contains("dead letters no longer reach"));
    CHECK_THAT(queues.rmqha({"queue", "delete", "dead", "--yes"}).errors, Contains("--accept dead-letters"));
    auto const deleted =
        queues.rmqha({"queue", "delete", "dead", "--yes", "--accept", "dead-letters", "--format", "json"});
    CHECK(deleted.status == 0);
    CHECK(json::parse(deleted.output).at("differences").at(0).at("key") == "dead-letters");

    std::string const session = "mqtt-subscription-sensorqos1";
    auto const status = [&] {
        return queues.cluster.manage(1, "GET", "/api/queues/" + queues.vhost.name() + "/" + session).status;
    };
    queues.declare(1, session, k_classic);
    CHECK(queues.rmqha({"queue", "delete", session, "--yes"}).status == 1);
    REQUIRE(status() == 200);
    CHECK(queues.rmqha({"queue", "delete", session, "--yes", "--accept", "plugin-queue"}).status == 0);
    CHECK(status() == 404);
}

TEST_CASE("who is told of no node still purges and deletes his own queues", "[live]")
{
    Queues queues;
    auto& cluster = queues.cluster;
    queues.declare(2, "elsewhere", k_classic);
    auto const user = test::unique_name("tenant");
    REQUIRE(cluster.manage(1, "PUT", "/api/users/" + user, R"({"password":"secret","tags":"management"})").status ==
            201);
    REQUIRE(cluster
                .manage(1, "PUT", "/api/permissions/" + queues.vhost.name() + "/" + user,
                        R"({"configure":".*","write":".*","read":".*"})")
                .status == 201);
    auto node = cluster.node(1);
    node.prometheus_port = test::refusing_port();
    auto const as_tenant = [&](Words words) {
        words.insert(words.end(),
                     {"--node", config::to_text(node), "--user", user, "--vhost", queues.vhost.name(), "--yes"});
        return test::run_rmqha(words, {"RMQHA_PASSWORD=secret"});
    };
    auto const listed = as_tenant({"queue", "list"});
    CHECK(listed.status == 77); // whether they are up is not known
    CHECK_THAT(listed.errors, Contains("the tag monitoring"));
    for (auto const* const command : {"purge", "delete"}) {
        auto const answer = as_tenant({"queue", command, "elsewhere"});
        INFO(answer.errors);
        CHECK(answer.status == 0);
    }
    CHECK(queues.names({}).empty());
    cluster.remove("/api/users/" + user);
}

TEST_CASE("who is not let in does not knock again while waiting for a queue", "[live]")
{
    test::ScriptedServer const server([](test::Peer& peer) {
        peer.read_until("\r\n\r\n");
        std::string const body = R"({"error":"not_authorized","reason":"Login failed"})";
        peer.send("HTTP/1.1 401 Unauthorized\r\nConnection: close\r\nContent-Length: " + std::to_string(body.size()) +
                  "\r\n\r\n" + body);
    });
    config::Node const node{.host = "127.0.0.1",
                            .port = test::refusing_port(),
                            .management_port = server.port(),
                            .prometheus_port = test::refusing_port(),
                            .name = {}};
    Words look{"queue", "status", "orders", "--user", "ops", "--deadline", "20s", "--node", config::to_text(node)};
    CHECK(test::run_rmqha(look, {"RMQHA_PASSWORD=wrong"}).status == 77);
    auto const once = server.connections();
    look.insert(look.end(), {"--wait", "healthy"});
    CHECK(test::run_rmqha(look, {"RMQHA_PASSWORD=wrong"}).status == 77);
    CHECK(server.connections() <= 2 * once);
}

TEST_CASE("leaders are spread over the nodes", "[live]")
{
    Queues queues;
    for (int i = 0; i < 9; ++i) {
        queues.declare(1, "q" + std::to_string(i), k_quorum);
    }
    auto const leaders = [&] {
        std::map<std::string, int> count;
        for (auto const& [name, queue] : queues.list()) {
            ++count[queue.at("leader")];
        }
        return count;
    };
    // 4 of 9 is a node's share, give or take one. Elections may have moved some from the first node, and a busy broker
    // does not always tell who leads.
    auto const unbalanced = [&] {
        return std::ranges::any_of(leaders(), [](auto const& node) { return node.second > 4; });
    };
    REQUIRE(queues.until(unbalanced));
    CHECK(queues.until([&] {
        auto const planned = queues.rmqha({"queue", "rebalance", "--all-vhosts", "--dry-run"});
        return planned.status == 0 && planned.output.find("leaders would move") != std::string::npos;
    }));
    CHECK(queues.until(unbalanced));
    CHECK(queues.until([&] {
        return queues.rmqha({"queue", "rebalance", "--all-vhosts", "--yes"}).status == 0 && !unbalanced();
    }));
    CHECK(queues.until([&] { return leaders().size() == 3; }));
    CHECK_THAT(queues.rmqha({"queue", "rebalance", "--all-vhosts", "--dry-run"}).output,
               Contains("already balanced") || Contains("about 1 of") || Contains("about 2 of"));
}

TEST_CASE("a quorum queue gets the members it lacks, one after the other", "[live]")
{
    Queues queues;
    queues.declare(1, "one", {{"x-queue-type", "quorum"}, {"x-quorum-initial-group-size", 1}});
    queues.declare(1, "short", {{"x-queue-type", "quorum"}, {"x-quorum-initial-group-size", 1}});
    REQUIRE(queues.rmqha({"publish", "-r", "one", "--repeat", "10000", std::string(5000, 'x')}).status == 0);
    auto const partly = queues.rmqha({"queue", "repair", "short", "--target", "4", "--yes"});
    INFO(partly.output << partly.errors);
    CHECK(partly.status == 3); // members came, and one is still wanted
    CHECK(queues.status("short").at("members").size() == 3);
    auto const planned = queues.rmqha({"queue", "repair", "one", "--dry-run"});
    CHECK_THAT(planned.output, Contains("would add a member on"));
    CHECK(queues.list().at("one").at("members").size() == 1);
    queues.declare(1, "two", {{"x-queue-type", "quorum"}, {"x-quorum-initial-group-size", 2}});
    auto const both = queues.rmqha({"queue", "status", "two", "--wait", "healthy", "--deadline", "3m"});
    INFO(both.output << both.errors);
    CHECK(both.status == 0); // though it can miss neither
    auto const repaired = queues.rmqha({"queue", "repair", "--all", "--yes"});
    INFO(repaired.output << repaired.errors);
    CHECK(repaired.status == 0);
    auto const whole = queues.status("one");
    CHECK(whole.at("members").size() == 3);
    for (auto const& copy : whole.at("copies")) { // where the broker tells
        CHECK_THAT(copy.at("raft").get<std::string>(), !Contains("promotable"));
    }
    CHECK(queues.until([&] { return queues.status("one").at("at_risk") == false; }));
    CHECK_THAT(queues.rmqha({"queue", "repair", "one"}).output, Contains("no members are missing"));
    auto const more = queues.rmqha({"queue", "repair", "one", "--target", "4"});
    CHECK(more.status == 1);
    CHECK_THAT(more.errors, Contains("no running node is left"));
    queues.declare(1, "classic", k_classic);
    CHECK_THAT(queues.rmqha({"queue", "repair", "classic"}).errors, Contains("has one replica"));
}

TEST_CASE("a queue that cannot be synchronised does not keep the others from it", "[live]")
{
    Queues queues;
    if (!queues.mirrors) {
        test::skip("RabbitMQ 4 has no mirrors");
        return;
    }
    for (auto const* const name : {".", "orders"}) { // no path can hold the first
        REQUIRE(queues.rmqha({"queue", "declare", name, "--type", "classic"}).status == 0);
        queues.publish(name, 500);
    }
    REQUIRE(queues.rmqha({"policy", "set-ha", "ha", ".", "--mode", "all", "--sync-mode", "manual"}).status == 0);
    REQUIRE(queues.until([&] { return queues.names({"--unsynchronised"}) == Names{".", "orders"}; }));
    auto const synced = queues.rmqha({"queue", "sync", "--all"});
    INFO(synced.output << synced.errors);
    CHECK(synced.status == 3);
    CHECK_THAT(synced.errors, Contains("cannot address"));
    CHECK(queues.names({"--unsynchronised"}) == Names{"."});
}

TEST_CASE("mirrors of all three modes are shown, synchronised by hand, and take over", "[cluster]")
{
    Queues queues;
    if (!queues.mirrors) {
        auto const refused = queues.rmqha({"queue", "sync", "--all"});
        CHECK(refused.status == 65);
        CHECK_THAT(refused.errors, Contains("RabbitMQ 4 removed them") && Contains("catch up on their own"));
        return;
    }
    queues.declare(1, "all", k_classic);
    queues.declare(1, "two", k_classic);
    queues.declare(1, "named", k_classic);
    for (auto const* const queue : {"all", "two", "named"}) {
        queues.publish(queue, 500);
    }
    auto const leader = queues.list().at("all").at("leader").get<std::string>();
    auto const second = "rabbit2" + leader.substr(leader.find('@'));
    auto const set = [&](std::string const& queue, Words more) {
        Words words{"policy", "set-ha", queue, "^" + queue + "$", "--sync-mode", "manual", "--promote-on-failure",
                    "always"};
        words.insert(words.end(), more.begin(), more.end());
        auto const made = queues.rmqha(words);
        INFO(made.errors);
        REQUIRE(made.status == 0);
    };
    set("all", {"--mode", "all"});
    set("two", {"--mode", "exactly", "--params", "2"});
    set("named", {"--mode", "nodes", "--ha-nodes", leader + "," + second});
    auto const mirrors = [&](std::string const& queue) {
        auto const one = queues.list().at(queue);
        return one.at("mirrors").is_null() ? 0U : one.at("mirrors").size();
    };
    REQUIRE(queues.until([&] { return mirrors("all") == 2 && mirrors("two") == 1 && mirrors("named") == 1; }));
    CHECK(queues.until([&] { return queues.names({"--unsynchronised"}) == Names{"all", "named", "two"}; }));
    auto const risky = queues.rmqha({"queue", "rebalance", "--all-vhosts", "--yes"}); // all three are led by one node
    CHECK(risky.status == 69);
    CHECK_THAT(risky.errors, Contains("unsynchronised mirror") && Contains("rmqha queue sync"));

    CHECK_THAT(queues.rmqha({"queue", "sync", "--all", "--dry-run"}).output, Contains("would be synchronised"));
    auto const synced = queues.rmqha({"queue", "sync", "all", "two"});
    INFO(synced.output << synced.errors);
    CHECK(synced.status == 0);
    CHECK(queues.names({"--unsynchronised"}) == Names{"named"});
    CHECK(queues.rmqha({"queue", "sync", "--all"}).status == 0);
    CHECK(queues.names({"--unsynchronised"}).empty());
    CHECK_THAT(queues.rmqha({"queue", "sync", "all"}).output, Contains("synchronised already"));
    CHECK_THAT(queues.rmqha({"queue", "sync", "--cancel", "--pattern", "nothing"}).errors,
               Contains("no mirrored queue matches"));

    queues.cluster.kill(1);
    CHECK(queues.until([&] {
        auto const now = queues.list();
        return std::ranges::all_of(now, [&](auto const& entry) { return entry.second.at("leader") != leader; });
    }));
    for (auto const* const queue : {"all", "two", "named"}) {
        CHECK(queues.rmqha({"consume", queue, "-c", "500", "--idle-timeout", "20s"}).status == 0);
    }
}
