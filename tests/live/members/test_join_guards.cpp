// Harmful joins that the broker allows and rmqha refuses.
#include "live/remote_hosts.hpp"

#include "base/file.hpp"
#include "base/random.hpp"
#include "base/stop.hpp"
#include "config/node.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/own_cluster.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <utility>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using nlohmann::json;
using Words = std::vector<std::string>;

namespace {

/// A node of another version that the cluster's nodes can meet: it has their cookie and their port mapper.
class Stranger {
public:
    Stranger(local::LocalCluster cluster, local::Server server) : m_cluster(std::move(cluster))
    {
        auto const cookie = base::read_file(m_cluster.folder / local::cookie_file_of(m_cluster.nodes.front()));
        m_cluster.name = test::unique_name("stranger");
        m_cluster.folder = local::clusters_home() / m_cluster.name;
        m_cluster.server = std::move(server);
        m_cluster.nodes = {local::nodes_of(3, m_cluster.base_port, m_cluster.plugins).back()};
        for (auto const& file : local::files_of(m_cluster, {cookie.value(), base::random_word(20)})) {
            std::filesystem::create_directories((m_cluster.folder / file.path).parent_path());
            base::write_file(m_cluster.folder / file.path, file.content, file.mode);
        }
        for (auto const* const folder : {"data", "log"}) {
            std::filesystem::create_directories(m_cluster.folder / folder);
        }
        local::write_manifest(m_cluster);
        auto const started = test::run_rmqha({"cluster", "restart", "--name", m_cluster.name, "3"});
        INFO(started.errors);
        REQUIRE(started.status == 0);
    }
    Stranger(Stranger const&) = delete;
    Stranger& operator=(Stranger const&) = delete;
    ~Stranger()
    {
        test::run_rmqha({"cluster", "kill", "--name", m_cluster.name, "3"});
        local::remove_folder(m_cluster);
    }

    local::LocalCluster const& cluster() const { return m_cluster; }

private:
    local::LocalCluster m_cluster;
};

constexpr auto* k_seed = "rabbit1@localhost";

/// The last node of `cluster` gets a queue with a message in it.
void leave_message(local::LocalCluster const& cluster)
{
    auto const node = config::to_text({.host = "127.0.0.1", .port = cluster.nodes.back().ports.amqp});
    for (Words words :
         {Words{"queue", "declare", "mine", "--type", "classic"}, Words{"publish", "-r", "mine", "kept"}}) {
        words.insert(words.begin(), {"--node", node, "--user", local::k_user, "--password-file",
                                     (cluster.folder / local::k_password_file).string()});
        auto const done = test::run_rmqha(words);
        INFO(done.errors);
        REQUIRE(done.status == 0);
    }
}

void check_message_kept(local::LocalCluster const& cluster)
{
    CHECK_THAT(
        test::run_tool(cluster.name, cluster.nodes.back().name, {"rabbitmqctl", "list_queues", "name", "messages"}),
        Contains("mine\t1"));
}

json join_seed(Words reach, Words const& joiner_and_options, int status)
{
    reach.insert(reach.end(), {"cluster", "join", "--to", k_seed, "--yes", "--format", "json"});
    reach.insert(reach.end(), joiner_and_options.begin(), joiner_and_options.end());
    auto const done = test::run_rmqha(reach);
    CAPTURE(reach, done.output, done.errors);
    REQUIRE(done.status == status);
    return json::parse(done.output);
}

/// The version under test and another one, in both orders.
std::pair<local::Server, local::Server> seed_and_joiner()
{
    auto const one = test::server_under_test();
    auto const other = test::server_of(one.version.starts_with("4.0") ? "3.10" : "4.0");
    return GENERATE(true, false) ? std::pair(other, one) : std::pair(one, other);
}

/// The joiner is the last node of `joiners`.
void check_series_refused(Words const& reach, test::OwnCluster const& own, local::LocalCluster const& joiners)
{
    auto const& joiner = joiners.nodes.back().name;
    leave_message(joiners);
    Words const flags{"rabbitmqctl", "list_feature_flags", "name", "state"};
    auto const before = test::run_tool(own.name(), k_seed, flags);

    auto const problem = join_seed(reach, {joiner, "--discard-data"}, 1).at("problem");
    CHECK_THAT(problem.at("reason").get<std::string>(), Contains("a node of another series can damage"));
    CHECK(test::run_tool(own.name(), k_seed, flags) == before);
    CHECK_THAT(test::run_tool(own.name(), k_seed, {"rabbitmqctl", "cluster_status"}), !Contains(joiner));
    check_message_kept(joiners);
}

/// The node leaves, and starts again as an empty cluster of its own. `install` is a shell command to run before that.
void set_apart(test::OwnCluster const& own, std::string const& node, std::string const& install = "true")
{
    own.isolate(node);
    for (auto const& words : {Words{"--context", own.name(), "cluster", "forget", node, "--yes"},
                              Words{"cluster", "stop", "--name", own.name(), node}}) {
        auto const done = test::run_rmqha(words);
        CAPTURE(words, done.output, done.errors);
        REQUIRE(done.status == 0);
    }
    own.wipe(node);
    base::Stop const never;
    REQUIRE(base::run({.argv = {"/bin/sh", "-c", install}}, std::chrono::steady_clock::now() + 1min, never).status ==
            0);
    own.start_alone(node);
}

} // namespace

TEST_CASE("a node of another release series is refused by ssh, and neither side has changed", "[own][once]")
{
    auto const [seed, joiner] = seed_and_joiner();
    test::OwnCluster const own(seed);
    Stranger const stranger(own.cluster(), joiner);
    test::RemoteHosts const hosts({own.cluster(), stranger.cluster()});
    check_series_refused(hosts.options(), own, stranger.cluster());
}

TEST_CASE("a local node of another release series is refused, and neither side has changed", "[own][once]")
{
    auto const [seed, joiner] = seed_and_joiner();
    test::OwnCluster const own(seed, {"--nodes", "2"});
    set_apart(own, "rabbit2@localhost", own.install_command(joiner));
    check_series_refused({"--context", own.name()}, own, own.cluster());
}

TEST_CASE("a node with a message does not join, and a member is not restarted to join again", "[own][once]")
{
    test::OwnCluster const own(test::server_under_test(), {"--nodes", "3"});
    set_apart(own, "rabbit3@localhost");
    leave_message(own.cluster());
    auto const running_app = [&] { // another process after each start of RabbitMQ
        return test::run_tool(own.name(), "2", {"rabbitmqctl", "eval", "pid_to_list(whereis(rabbit_sup))."});
    };
    auto const before = running_app();

    test::RemoteHosts const hosts({own.cluster()});
    for (auto const& reach : {Words{"--context", own.name()}, hosts.options()}) {
        auto const problem = join_seed(reach, {"rabbit3@localhost"}, 1).at("problem");
        CHECK_THAT(problem.at("reason").get<std::string>(), Contains("1 queue (mine)") && Contains("1 message"));
        check_message_kept(own.cluster());

        CHECK(join_seed(reach, {"rabbit2@localhost"}, 0).at("steps").empty());
        CHECK(running_app() == before);
    }
}
