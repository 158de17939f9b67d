#include "base/file.hpp"
#include "local/plan.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <chrono>
#include <filesystem>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;
using Lines = std::vector<std::string>;

namespace {

char const* const k_node = "rabbit2@localhost";

/// A cluster of three whose nodes are broken for good.
class Scene {
public:
    explicit Scene(local::Server const& server) : m_own(server, {"--nodes", "3"}) {}

    std::string const& name() const { return m_own.name(); }
    std::filesystem::path folder() const { return m_own.cluster().folder; }
    std::filesystem::path data() const { return folder() / "data" / k_node; }
    /// Else it has Khepri: RabbitMQ 4.3 knows nothing else.
    bool has_mnesia() const { return std::filesystem::exists(data() / "schema.DAT"); }
    /// A file that the node does not start without.
    std::filesystem::path database() const
    {
        return has_mnesia() ? data() / "schema.DAT" : data() / "coordination" / k_node / "meta.dets";
    }

    void rmqha(Lines words) const
    {
        words.insert(words.begin() + 2, {"--name", m_own.name()});
        base::Finished done;
        bool const did = test::wait_until(1min, [&] { // no node is forgotten before its peers have noticed its death
            done = test::run_rmqha(words);
            return done.status == 0;
        });
        INFO(done.errors);
        REQUIRE(did);
    }
    void isolate() const { m_own.isolate(k_node); }
    void kill(std::string const& number) const { rmqha({"cluster", "kill", number}); }

    base::Finished try_to_recover(Lines const& words) const
    {
        Lines argv{test::rmqha_binary(), "--context", m_own.name(), "failover", "recover", "--format", "json"};
        argv.insert(argv.end(), words.begin(), words.end());
        base::Stop const never;
        return base::run({.argv = argv}, std::chrono::steady_clock::now() + 25min, never);
    }
    /// Recovers, makes sure that all is well then, and returns the steps that it took.
    Lines recover(Lines const& words) const
    {
        auto const done = try_to_recover(words);
        INFO(done.output << done.errors);
        REQUIRE(done.status == 0);
        auto const report = json::parse(done.output);
        CHECK(report.at("recovered") == true);
        for (auto const& node : report.at("nodes")) {
            CHECK(node.at("running").size() == 3);
        }
        Lines steps;
        for (auto const& step : report.at("steps")) {
            steps.push_back(step.at("step").get<std::string>() + " " + step.at("node").get<std::string>().substr(0, 7));
        }
        return steps;
    }

private:
    test::OwnCluster m_own;
};

} // namespace

TEST_CASE("a cluster is recovered from what befalls its nodes", "[own]")
{
    Scene const scene(test::server_under_test());
    {
        INFO("a node is killed, and its cookie changed");
        scene.kill("2");
        auto const cookie = scene.folder() / local::cookie_file_of({.number = 2});
        base::write_file(cookie, "ANOTHER", 0400);
        auto const shown = scene.try_to_recover({"rabbit2", "--dry-run"});
        CHECK(shown.status == 0);
        auto const& name = scene.name();
        CHECK_THAT(shown.output, Contains("\"rmqha cluster restart --no-wait --name " + name + " rabbit2\""));
        CHECK_THAT(shown.output,
                   Contains("\"rmqha cluster ctl --name " + name + " rabbit1 -- rabbitmq-queues rebalance quorum\""));
        auto const asked = scene.try_to_recover({"rabbit2"});
        CHECK(asked.status == 64);
        CHECK_THAT(asked.errors, Contains("cookie rabbit2@localhost, and lose"));
        // It was only shown, and not agreed to: all of it is still to be done.
        CHECK(scene.recover({"rabbit2", "--yes"}) == Lines{"cookie rabbit2", "start rabbit2", "rebalance rabbit1"});
        CHECK(scene.recover({"rabbit2"}).empty());
    }
    {
        INFO("it is removed from the cluster while it is down");
        scene.kill("2");
        scene.rmqha({"cluster", "ctl", "1", "--", "rabbitmqctl", "forget_cluster_node", k_node});
        CHECK(scene.recover({"rabbit2", "--yes", "--no-rebalance"}) == Lines{"replace rabbit2"});
    }
    {
        INFO("its database is corrupt, and it does not find its peers by itself");
        scene.kill("2");
        REQUIRE(std::filesystem::exists(scene.database()));
        base::write_file(scene.database(), std::string(5000, 'x'));
        scene.isolate();
        CHECK(scene.recover({"rabbit2", "--yes", "--no-rebalance"}) ==
              Lines{"start rabbit2", "replace rabbit2", "join rabbit2"});
    }
    {
        INFO("all are killed in turn");
        scene.kill("1");
        scene.kill("3");
        bool const mnesia = scene.has_mnesia();
        // What makes it the last one is that it has seen the others die. Khepri asks for no order.
        REQUIRE(test::wait_until(3min, [&] {
            auto const running = base::read_file(scene.data() / "nodes_running_at_shutdown").value_or("");
            return !mnesia || running.find(fmt::format("[{}]", k_node)) != std::string::npos;
        }));
        scene.kill("2");
        auto const steps = scene.recover({"--cluster"});
        CHECK(steps.front() == (mnesia ? "start rabbit2" : "start rabbit1"));
        CHECK(steps.size() == 4);
    }
}
