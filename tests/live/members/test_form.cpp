// Clusters made of separate nodes, as on hosts of their own: formed, interrupted, and dissolved.
#include "live/remote_hosts.hpp"

#include "base/file.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"
#include "support/running_rmqha.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <csignal>
#include <filesystem>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;
using Words = std::vector<std::string>;

namespace {

constexpr char const* k_file = R"([cluster]
name = "prod"
plugins = ["rabbitmq_shovel"]

[settings]
vm_memory_high_watermark.relative = 0.5
)";

/// Three nodes that know nothing of each other, and the file that makes them one cluster.
class SeparateNodes {
public:
    SeparateNodes() : m_own(test::server_under_test(), {"--nodes", "3"})
    {
        m_own.separate();
        base::write_file(file(), k_file);
    }

    std::string const& name() const { return m_own.name(); }
    local::LocalCluster const& cluster() const { return m_own.cluster(); }
    std::filesystem::path file() const { return m_folder / "prod.toml"; }
    std::filesystem::path folder() const { return m_folder.path(); }

    std::string log(int number) const
    {
        auto const& node = cluster().nodes.at(static_cast<std::size_t>(number) - 1);
        return base::read_file(cluster().folder / local::log_file_of(node)).value_or("");
    }
    std::string cookie(int number) const
    {
        auto const& node = cluster().nodes.at(static_cast<std::size_t>(number) - 1);
        return base::read_file(cluster().folder / local::cookie_file_of(node)).value_or("");
    }

private:
    test::OwnCluster m_own;
    test::TemporaryFolder m_folder;
};

json report_of(Words words, Words const& more, int status)
{
    words.insert(words.end(), more.begin(), more.end());
    words.insert(words.end(), {"--yes", "--format", "json"});
    auto const done = test::run_rmqha(words);
    CAPTURE(words, done.output, done.errors);
    REQUIRE(done.status == status);
    return json::parse(done.output);
}

/// A node may take some seconds to see the others.
bool is_cluster_of_three(SeparateNodes const& nodes)
{
    return test::wait_until(2min, [&] {
        auto const seen = test::run_rmqha({"--context", nodes.name(), "--format", "json", "cluster", "status"});
        auto const status = json::parse(seen.output);
        return status.contains("members") && status.at("members").at(0).at("sees_running").size() == 3;
    });
}

void check_forms(SeparateNodes const& nodes, Words const& reach)
{
    auto const formed = report_of(reach, {"cluster", "form", nodes.file().string()}, 0);
    CHECK(formed.at("done") == true);
    CHECK(formed.at("steps").back().at("step") == "join");
    CHECK(is_cluster_of_three(nodes));
    CHECK(nodes.cookie(1).size() == 32);
    CHECK(nodes.cookie(1) == nodes.cookie(3));
    CHECK_THAT(formed.dump(), !Contains(nodes.cookie(1)));
}

/// A second time there is nothing to do.
void check_forms_once(SeparateNodes const& nodes, Words const& reach)
{
    check_forms(nodes, reach);
    auto const file = nodes.file().string();
    auto const before = nodes.log(2).size();
    CHECK(report_of(reach, {"cluster", "form", file}, 0).at("steps").empty());
    CHECK_THAT(nodes.log(2).substr(before), !Contains("joining") && !Contains("Resetting") && !Contains("lustering"));

    CHECK(report_of(reach, {"cluster", "status", file}, 0).at("state") == "matches");
    auto const changed = (nodes.folder() / "changed.toml").string();
    base::write_file(changed, std::string(k_file) + "heartbeat = 30\n");
    CHECK_THAT(report_of(reach, {"cluster", "status", changed}, 1).dump(),
               Contains(R"({"declared":"30","found":"not set")"));
}

/// The second node is killed as it joins, and so is rmqha.
void check_goes_on(SeparateNodes const& nodes, Words form)
{
    form.insert(form.end(), {"cluster", "form", nodes.file().string(), "--yes"});
    auto const before = nodes.log(2).size();
    auto const joins = [&] {
        auto const since = nodes.log(2).substr(before);
        return since.contains("Clustering with") || // with Mnesia; with Khepri:
               since.contains("successfully added");
    };
    {
        test::RunningRmqha rmqha(form, nodes.folder());
        REQUIRE(test::wait_until(10min, [&] { return joins() || rmqha.status(); }));
        rmqha.signal(SIGKILL);
        REQUIRE(rmqha.wait(1min) == 128 + SIGKILL);
        // The first node counts it in from now on; with Khepri it has no majority without it.
        REQUIRE(test::run_rmqha({"cluster", "kill", "--name", nodes.name(), "2"}).status == 0);
    }
    form.emplace_back("--resume");
    auto const log = nodes.log(2);
    auto const added = log.rfind("successfully added");
    bool const half = added != std::string::npos && log.find("startup complete", added) == std::string::npos;
    auto const resumed = report_of(form, {}, 0);
    CHECK(resumed.at("done") == true);
    CHECK((resumed.at("steps").at(0).at("step") == "undo") == half);
    CHECK(is_cluster_of_three(nodes));
    CHECK_THAT(test::run_rmqha(form).errors, Contains("no interrupted run"));
    CHECK(test::run_rmqha({"--context", nodes.name(), "queue", "declare", "orders", "--type", "quorum"}).status == 0);
}

} // namespace

TEST_CASE("separate nodes become one cluster", "[own][once][main]")
{
    SeparateNodes const nodes;
    check_forms(nodes, {"--context", nodes.name()});
}

TEST_CASE("separate nodes become one cluster, once, and are separate again in the end", "[own]")
{
    SeparateNodes const nodes;
    Words const reach{"--context", nodes.name()};
    check_forms_once(nodes, reach);

    // Its leader is on the second node, which leaves when the queue has two members left.
    auto const* const quorum = R"({"durable": true, "arguments": {"x-queue-type": "quorum"}})";
    CHECK(test::LiveCluster(nodes.name()).manage(2, "PUT", "/api/queues/%2F/orders", quorum).status == 201);
    auto const file = nodes.file().string();
    auto const planned = test::run_rmqha({"--context", nodes.name(), "cluster", "dissolve", file, "--emit", "sh"});
    CHECK_THAT(planned.output, Contains("This deletes: 1 queue (orders)"));
    CHECK(is_cluster_of_three(nodes));
    auto const ended = report_of(reach, {"cluster", "dissolve", file}, 0);
    CHECK(ended.at("steps").size() == 3);
    CHECK(ended.at("steps").at(0).at("node") == "rabbit3@localhost");
    CHECK_FALSE(std::filesystem::exists(nodes.cluster().folder / "data" / "rabbit1@localhost"));
}

TEST_CASE("a cluster whose forming was cut off half-way is formed by the same command", "[own]")
{
    SeparateNodes const nodes;
    check_goes_on(nodes, {"--context", nodes.name()});
}

TEST_CASE("a cluster on other hosts whose forming was cut off half-way is formed by ssh", "[own][once]")
{
    SeparateNodes const nodes;
    test::RemoteHosts const hosts({nodes.cluster()});
    check_goes_on(nodes, hosts.options());
}

TEST_CASE("a node with a queue does not join unless that may go", "[own][once]")
{
    SeparateNodes const nodes;
    test::run_tool(nodes.name(), "2", {"rabbitmqctl", "add_vhost", "/x"});
    test::run_tool(nodes.name(), "2",
                   {"rabbitmqctl", "eval",
                    "Q = rabbit_misc:r(<<\"/x\">>, queue, <<\"orders\">>), "
                    "{new, _} = rabbit_amqqueue:declare(Q, true, false, [], none, <<\"test\">>), ok."});
    Words const reach{"--context", nodes.name()};
    auto const refused = report_of(reach, {"cluster", "form", nodes.file().string()}, 1);
    CHECK(refused.at("problem").at("node") == "rabbit2@localhost");
    CHECK_THAT(refused.at("problem").at("reason").get<std::string>(), Contains("1 queue (orders in vhost /x)"));
    CHECK(refused.at("steps").empty());
    test::run_tool(nodes.name(), "2", {"rabbitmqctl", "list_queues", "--vhost", "/x"});
}

TEST_CASE("dissolve counts the messages of all vhosts and nodes, unless a queue is down", "[own]")
{
    test::OwnCluster const own(test::server_under_test(), {"--nodes", "2"});
    test::LiveCluster cluster(own.name());
    auto const fill = [&](std::string const& vhost, std::string const& type) {
        json const queue{{"durable", true}, {"arguments", {{"x-queue-type", type}}}};
        json const message{
            {"properties", json::object()}, {"routing_key", type}, {"payload", "x"}, {"payload_encoding", "string"}};
        REQUIRE(cluster.manage(2, "PUT", fmt::format("/api/queues/{}/{}", vhost, type), queue.dump()).status == 201);
        auto const publish = fmt::format("/api/exchanges/{}/amq.default/publish", vhost);
        REQUIRE(cluster.manage(2, "POST", publish, message.dump()).status == 200);
    };
    REQUIRE(cluster.manage(2, "PUT", "/api/vhosts/other", "{}").status == 201);
    fill("%2F", "classic");
    fill("%2F", "quorum");
    fill("other", "quorum");

    test::TemporaryFolder const folder;
    base::write_file(folder / "prod.toml", k_file);
    auto const plan = [&] {
        auto const file = (folder / "prod.toml").string();
        return test::run_rmqha({"--context", own.name(), "cluster", "dissolve", file, "--dry-run"}).output;
    };
    CHECK(test::wait_until(3min, [&] { return plan().contains("3 messages"); }));
    test::run_tool(own.name(), "2", {"rabbitmqctl", "eval", R"(rabbit_amqqueue_sup_sup:stop_for_vhost(<<"/">>).)"});
    CHECK_THAT(plan(), Contains("their messages"));
}
