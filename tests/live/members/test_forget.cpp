// Nodes leave their cluster in every state, and no queue counts them in afterwards.
#include "live/remote_hosts.hpp"

#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

using namespace rmqha;
using namespace std::chrono_literals;
using nlohmann::json;
using Words = std::vector<std::string>;

namespace {

/// Five nodes, with a quorum queue and a stream on all of them.
class Shrinking {
public:
    Shrinking()
    {
        for (auto const& [name, size] : {std::pair{"quorum", "x-quorum-initial-group-size"}, //
                                         std::pair{"stream", "x-initial-cluster-size"}}) {
            if (has_streams() || name == std::string("quorum")) {
                run({"--context", m_own.name(), "queue", "declare", name, "--type", name, "--argument",
                     fmt::format("{}:int=5", size)});
                run({"--context", m_own.name(), "publish", "-r", name, "kept"});
                REQUIRE(members_of(name) == 5);
            }
        }
    }

    test::OwnCluster const& own() const { return m_own; }
    bool has_streams() const { return !m_own.cluster().server.version.starts_with("3.8."); }

    static std::string run(Words const& words, int status = 0)
    {
        auto done = test::run_rmqha(words);
        CAPTURE(words, done.output, done.errors);
        REQUIRE(done.status == status);
        return done.output;
    }
    void check_members(int count) const
    {
        CHECK(members_of("quorum") == count);
        if (has_streams()) {
            CHECK(members_of("stream") == count);
        }
    }

private:
    /// By the broker's database: the management API lists former members of streams for minutes.
    int members_of(std::string const& queue) const
    {
        auto const count = fmt::format("{{ok, Q}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<\"/\">>, "
                                       "queue, <<\"{}\">>)), "
                                       "N = maps:get(nodes, amqqueue:get_type_state(Q)), "
                                       "case is_map(N) of true -> map_size(N); false -> length(N) end.",
                                       queue);
        return std::stoi(test::run_tool(m_own.name(), "1", {"rabbitmqctl", "eval", count}));
    }

    test::OwnCluster m_own{test::server_under_test(), {"--nodes", "5"}};
};

json forget(Words reach, std::string const& node, int status)
{
    reach.insert(reach.end(), {"cluster", "forget", node + "@localhost", "--yes", "--format", "json"});
    return json::parse(Shrinking::run(reach, status));
}

void wait_until_spared(Words reach, std::string const& node)
{
    reach.insert(reach.end(), {"cluster", "forget", node + "@localhost", "--dry-run"});
    CHECK(test::wait_until(5min, [&] { return test::run_rmqha(reach).status == 0; }));
}

/// `without_third`: the way to the nodes once the host of the third is gone.
void check_forgets(Shrinking const& cluster, Words const& reach, Words const& without_third)
{
    auto const& own = cluster.own();
    {
        INFO("a node that runs");
        wait_until_spared(reach, "rabbit5"); // RabbitMQ 3.10 reports the members of a new stream some seconds late
        forget(reach, "rabbit5", 0);
        cluster.check_members(4);
    }
    {
        INFO("a node that was reset by hand");
        own.isolate("rabbit4@localhost");
        test::run_tool(own.name(), "4", {"rabbitmqctl", "stop_app"});
        test::run_tool(own.name(), "4", {"rabbitmqctl", "reset"});
        forget(reach, "rabbit4", 0);
        cluster.check_members(3);
    }
    {
        INFO("two of three are dead");
        Shrinking::run({"cluster", "kill", "--name", own.name(), "2", "3"});
        auto const problem = forget(without_third, "rabbit3", 1).at("problem");
        CHECK_THAT(problem.dump(), Catch::Matches(".*rmqha failover recover --(context|node).* --lost "
                                                  "rabbit2@localhost rabbit3@localhost.*"));
    }
    {
        INFO("a host that is gone");
        Shrinking::run({"cluster", "restart", "--name", own.name(), "--no-wait", "2"});
        wait_until_spared(without_third, "rabbit3"); // queues elect leaders
        forget(without_third, "rabbit3", 0);
        cluster.check_members(2);
    }
    CHECK(Shrinking::run({"--context", own.name(), "consume", "quorum", "-c", "1", "--idle-timeout", "1m"}) ==
          "kept\n");
}

} // namespace

TEST_CASE("no queue lists a forgotten node, whether it ran, was reset by hand or is dead", "[own]")
{
    Shrinking const cluster;
    Words const reach{"--context", cluster.own().name()};
    check_forgets(cluster, reach, reach);
}

TEST_CASE("nodes on other hosts are forgotten by ssh, also when the host is gone", "[own][once]")
{
    Shrinking const cluster;
    test::RemoteHosts const hosts({cluster.own().cluster()});
    check_forgets(cluster, hosts.options(), hosts.options(3));
}
