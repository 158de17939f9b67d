#include "monitored.hpp"

#include "base/file.hpp"
#include "support/catch.hpp"
#include "support/scripted_server.hpp"
#include "support/temporary_folder.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>

using namespace rmqha;
using namespace std::chrono_literals;
using test::has;
using test::is_ok;
using test::Monitored;

namespace {

/// The status when, of the cluster's nodes, that of this number (4: one more) is reached at `port` only; 5 s for it.
/// Asked for until the node is in this state: its peers, who may be busy, have a say in it.
struct SeenAt {
    SeenAt(test::LiveCluster const& cluster, std::size_t number, std::uint16_t port, std::string const& state)
    {
        auto nodes = cluster.nodes();
        nodes.resize(std::max(nodes.size(), number));
        nodes[number - 1] = {.host = "127.0.0.1",
                             .port = port,
                             .management_port = port,
                             .prometheus_port = port,
                             .name = fmt::format("rabbit{}@localhost", number)};
        std::vector<std::string> arguments{"monitor", "status", "--format", "json", "--deadline", "5s"};
        arguments.insert(arguments.end(), {"--user", cluster.credentials().user});
        for (auto const& one : nodes) {
            arguments.insert(arguments.end(), {"--node", config::to_text(one)});
        }
        bool const seen = test::wait_until(3min, [&] {
            answer = test::run_rmqha(arguments, {"RMQHA_PASSWORD=" + cluster.credentials().password});
            json = nlohmann::json::parse(answer.output, nullptr, false);
            node = json.is_object() ? json.at("nodes").at(number - 1) : nlohmann::json::object();
            return node.value("state", "") == state;
        });
        INFO(answer.output << answer.errors);
        REQUIRE(seen);
    }

    base::Finished answer;
    nlohmann::json json;
    nlohmann::json node;
};

} // namespace

TEST_CASE("a node killed, and then a second: status, check and diff tell what that costs, and that it is over",
          "[cluster][main]")
{
    Monitored monitored;
    auto& cluster = monitored.cluster;
    test::TemporaryFolder const folder;
    auto const moment = (folder / "moment").string();
    auto const state = folder / "state";
    test::TemporaryQueue const queue(cluster, "orders");
    monitored.json_until(is_ok);
    CHECK(monitored.until({"status"}, 0, "OK  score 100 of 100"));
    REQUIRE(cluster // led by the node that is asked
                .manage(2, "PUT", "/api/queues/%2F/" + queue.name(),
                        R"({"durable": true, "arguments": {"x-queue-type": "quorum"}})")
                .status == 201);
    monitored.json_until([&](auto const&) { // all there is to tell, the new queue too
        base::write_file(moment, monitored.run({"record", "--count", "1"}).output);
        auto const told = base::read_file(moment).value_or("");
        return told.find("\"state\":\"OK\"") != std::string::npos && told.find(queue.name()) != std::string::npos;
    });
    test::Monitored::Words const restarted{"check", "NODE-RESTARTED", "--state-file", state.string(), "--for", "3"};
    REQUIRE(monitored.until(restarted, 0, ""));
    // A restart is known by an uptime that fell: as if it had been up for a day before.
    auto uptimes = nlohmann::json::parse(base::read_file(state).value());
    for (auto& one : uptimes.at("clusters")) {
        one.at("uptimes_ms")["rabbit2@localhost"] = 86'400'000; // also when the last look did not get it
    }
    base::write_file(state, uptimes.dump());

    cluster.kill(2);
    auto const down = monitored.json_until([](auto const& status) {
        return has(status, "NODE-DOWN", "CRITICAL", "rabbit2@localhost") && has(status, "QUEUE-CRITICAL", "WARNING");
    });
    CHECK(down.at("score").at("value") <= 79);
    CHECK(down.at("nodes").size() == 3);
    CHECK(monitored.until({"status"}, 1, "NODE-DOWN rabbit2@localhost"));
    CHECK(monitored.until({"check"}, 2, "SCORE-LOW cluster: score "));
    for (auto const& change :
         std::vector<std::string>{"node rabbit2@localhost: running → down", "finding NODE-DOWN rabbit2@localhost",
                                  fmt::format("leader queue \"{}\"", queue.name())}) {
        CAPTURE(change);
        CHECK(monitored.until({"diff", moment}, 1, change));
    }
    cluster.kill(3);
    monitored.json_until([&](auto const& status) {
        return has(status, "QUEUE-DOWN", "CRITICAL", fmt::format("queue \"{}\" in vhost \"/\"", queue.name()));
    });

    cluster.restore();
    monitored.json_until(is_ok);
    CHECK(monitored.until(restarted, 1, "WARNING NODE-RESTARTED rabbit2@localhost: up for "));
    CHECK(monitored.until(restarted, 0, ""));
    CHECK(test::wait_until(3min, [&] { // a node that is slow to answer is not seen running
        auto const diff = monitored.run({"diff", moment}).output;
        return !diff.empty() && diff.find("running →") == std::string::npos;
    }));
}

TEST_CASE("status and check answer in time with a node paused, and say what is not known", "[cluster]")
{
    Monitored monitored;
    monitored.json_until(is_ok);
    monitored.cluster.pause(3);
    base::Finished page;
    CHECK(test::wait_until(40s, [&] { // the others may be busy; later they give up the one that is paused
        page = monitored.status({"--deadline", "6s"});
        return page.output.find("NODE-SILENT rabbit3@localhost") != std::string::npos;
    }));
    INFO(page.output << page.errors);
    CHECK(page.status == 1); // and not 75: there was an answer by the deadline
    CHECK_THAT(page.output, Catch::Contains("partial: some data is missing"));
    CHECK_THAT(page.output, Catch::Contains("UNKNOWN   PARTITION"));
    auto const checked = monitored.run({"check"});
    CHECK(checked.status == 2);
    CHECK_THAT(checked.output, Catch::Contains("NODE-SILENT rabbit3@localhost"));
    CHECK(monitored.until({"check", "memory", "--deadline", "5s"}, 3, "UNKNOWN MEMORY-HIGH rabbit3@localhost"));
    monitored.cluster.restore(); // and not only resumed: its peers may have given it up
    monitored.json_until(is_ok);
    CHECK(monitored.until({"check"}, 0, ""));
}

TEST_CASE("a memory alarm is seen on the node that has it, and that no message comes through any", "[cluster]")
{
    Monitored monitored;
    auto& cluster = monitored.cluster;
    auto const well = monitored.json_until(is_ok, {"--end-to-end"});
    for (auto const& node : well.at("nodes")) {
        CHECK(node.at("end_to_end").at("outcome") == "answered");
    }
    CHECK(test::wait_until(3min, [&] { // the listing may be a moment behind
        return cluster.tool(1, {"rabbitmqctl", "-q", "list_queues", "name"}).find("rmqha.end-to-end") ==
               std::string::npos;
    }));
    cluster.tool(2, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.00001"});
    auto const alarm = monitored.json_until([](auto const& status) { return has(status, "ALARM-MEMORY", "CRITICAL"); });
    CHECK(alarm.at("nodes")[0].at("memory_alarm") == false);
    CHECK(alarm.at("nodes")[1].at("memory_alarm") == true);
    CHECK(monitored.until({"check", "end-to-end"}, 2,
                          "END-TO-END rabbit1@localhost: test message failed: publishers are blocked: "));
    cluster.tool(2, {"rabbitmqctl", "set_vm_memory_high_watermark", "0.6"});
    monitored.json_until(is_ok, {"--end-to-end"});
}

TEST_CASE("monitor status takes a node whose RabbitMQ is stopped for down, though Erlang runs", "[cluster]")
{
    Monitored monitored;
    monitored.cluster.tool(3, {"rabbitmqctl", "stop_app"});
    auto const stopped = monitored.json_until([](auto const& status) { // peers that are busy may say nothing at first
        return has(status, "NODE-DOWN", "CRITICAL") &&
               status.at("nodes")[2].at("why").dump().find("peers report it is not running") != std::string::npos;
    });
    CHECK(stopped.at("nodes")[2].at("state") == "down");
    monitored.cluster.tool(3, {"rabbitmqctl", "start_app"});
    monitored.json_until(is_ok);
}

TEST_CASE("monitor status names a node whose packets vanish, and answers by the deadline", "[live]")
{
    test::LiveCluster const cluster;
    test::BlackHole const hole;
    SeenAt const gone(cluster, 4, hole.port(), "down");
    CHECK(gone.answer.status == 1); // and not 75: there was an answer by the deadline
    CHECK(gone.node.at("name") == "rabbit4@localhost");
    CHECK(gone.node.at("amqp").at("reason") == "connecting timed out");
    CHECK(has(gone.json, "NODE-DOWN", "CRITICAL"));

    // That its peers see it running is no alarm yet: the way from here is what is broken.
    SeenAt const cut_off(cluster, 3, hole.port(), "unreachable");
    CHECK((cut_off.answer.status == 0 || cut_off.answer.status == 3)); // 3: a busy broker left something unanswered
    CHECK(cut_off.node.at("name") == "rabbit3@localhost");
    CHECK(has(cut_off.json, "NODE-UNREACHABLE", "WARNING"));
}

TEST_CASE("monitor status names a node that accepts and says nothing, and answers by the deadline", "[live]")
{
    test::LiveCluster const cluster;
    test::ScriptedServer const mute([](test::Peer& peer) { peer.stay_silent(); });
    SeenAt const silent(cluster, 3, mute.port(), "silent");
    CHECK(silent.answer.status == 1);
    CHECK(silent.node.at("name") == "rabbit3@localhost");
    CHECK(has(silent.json, "NODE-SILENT", "CRITICAL"));
}
