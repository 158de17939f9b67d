#include "deploy/broker_conf.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "local/manifest.hpp"
#include "local/probe.hpp"
#include "local/processes.hpp"
#include "support/brokers.hpp"
#include "support/catch.hpp"
#include "support/skip.hpp"
#include "support/terminal.hpp"

#include <nlohmann/json.hpp>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <sstream>

using namespace rmqha;
using namespace std::chrono_literals;
namespace fs = std::filesystem;
using Catch::Contains;

namespace {

/// A cluster of the test's own, of the version under test; taken down at the end whatever happens.
class OwnCluster {
public:
    explicit OwnCluster(local::Server const& server) : m_server(server), m_name(test::unique_name("own")) {}
    OwnCluster(OwnCluster const&) = delete;
    OwnCluster& operator=(OwnCluster const&) = delete;
    ~OwnCluster() { command("down"); }

    std::string const& name() const { return m_name; }
    fs::path folder() const { return local::clusters_home() / m_name; }

    std::vector<std::string> up_words(int nodes) const
    {
        std::vector<std::string> words{"cluster", "up",  "--name",   m_name,       "--nodes", std::to_string(nodes),
                                       "--wait",  "10m", "--server", m_server.home};
        if (!m_server.chroot.empty()) {
            words.insert(words.end(), {"--chroot", m_server.chroot});
        }
        return words;
    }
    base::Finished up(int nodes) const { return test::run_rmqha(up_words(nodes)); }
    base::Finished command(std::string const& verb, std::vector<std::string> const& more = {}) const
    {
        std::vector<std::string> words{"cluster", verb, "--name", m_name};
        words.insert(words.end(), more.begin(), more.end());
        return test::run_rmqha(words);
    }
    nlohmann::json status() const { return nlohmann::json::parse(command("status", {"--format", "json"}).output); }

private:
    local::Server m_server;
    std::string m_name;
};

/// `rmqha cluster up` under way in the background; killed and reaped at the end.
class Underway {
public:
    explicit Underway(std::vector<std::string> words)
        : m_output(fs::temp_directory_path() / test::unique_name("rmqha-underway"))
    {
        words.insert(words.begin(), test::rmqha_binary());
        m_pid = base::start_detached({.argv = words}, m_output.string());
    }
    Underway(Underway const&) = delete;
    Underway& operator=(Underway const&) = delete;
    ~Underway()
    {
        end(SIGKILL);
        fs::remove(m_output);
    }

    /// What it has written so far.
    std::string said() const { return base::read_file(m_output).value_or(""); }

    /// Sends the signal and returns the exit code, 128 + signal when killed by one.
    int end(int signal)
    {
        if (m_pid == 0) {
            return -1;
        }
        ::kill(m_pid, signal);
        int status = 0;
        ::waitpid(m_pid, &status, 0);
        m_pid = 0;
        return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status);
    }

private:
    fs::path m_output;
    int m_pid = 0;
};

bool mounted(std::string const& folder)
{
    auto const mounts = base::read_file("/proc/self/mounts").value_or("");
    return mounts.find(" " + folder + "/") != std::string::npos;
}

/// Beside the cluster under test, on ports of its own.
void check_list(OwnCluster const& own, local::Server const& server)
{
    auto const other = base::environment("RMQHA_TEST_CLUSTER").value();
    std::map<std::string, nlohmann::json> by_name;
    CHECK(test::wait_until(3min, [&] { // a busy node may not answer within the second it is given
        auto const listed = nlohmann::json::parse(test::run_rmqha({"cluster", "list", "--format", "json"}).output);
        for (auto const& cluster : listed.at("clusters")) {
            by_name[cluster.at("name")] = cluster;
        }
        return by_name.at(own.name()).at("state") == "running";
    }));
    auto const& mine = by_name.at(own.name());
    CHECK(mine.at("version") == server.version);
    CHECK(mine.at("nodes").size() == 1);
    CHECK(mine.at("nodes").at(0).at("amqp_port") != by_name.at(other).at("nodes").at(0).at("amqp_port"));
    CHECK_THAT(test::run_rmqha({"cluster", "list"}).output, Contains(own.name()) && Contains(other));
}

} // namespace

TEST_CASE("a cluster comes up, is listed, refused twice, goes down without a trace, and comes up again", "[own][main]")
{
    auto const server = test::server_under_test();
    OwnCluster const own(server);
    for (int round = 1; round <= 2; ++round) {
        auto const up = own.up(1);
        CAPTURE(round, up.output, up.errors);
        REQUIRE(up.status == 0);
        CHECK_THAT(up.output, Contains("1 node of RabbitMQ " + server.version));
        CHECK_THAT(base::read_file(own.folder() / "log/rabbit1.out").value_or(""), Contains(" completed with "));
        auto const id = local::require_manifest(own.name()).id;
        CHECK_FALSE(local::processes_of(id).empty());

        CHECK(own.up(1).status == 0);
        auto const again = own.up(2);
        CHECK(again.status == 69);
        CHECK_THAT(again.errors, Contains("already exists") && Contains("cluster down --name " + own.name()));
        check_list(own, server);

        auto const down = own.command("down");
        CAPTURE(down.errors);
        CHECK(down.status == 0);
        CHECK(local::processes_of(id).empty());
        CHECK_FALSE(fs::exists(own.folder()));
        CHECK_FALSE(mounted(server.chroot.empty() ? "/nothing" : server.chroot));
    }
    CHECK(own.command("down").status == 64);
}

TEST_CASE("a node starts with the settings of cluster init, and calls none of them deprecated", "[own]")
{
    auto const server = test::server_under_test();
    auto const series = release::parse_version(server.version)->series;
    if (series < release::Series{3, 10}) {
        test::skip("cluster init requires RabbitMQ 3.10");
        return;
    }
    OwnCluster const own(server);
    // It is called rabbit1@localhost, and would search for the others in vain.
    std::string settings;
    std::istringstream conf(
        deploy::broker_conf({.name = "mq", .series = series, .hosts = {"a"}, .plugins = {}, .memory = 1ULL << 30U}));
    for (std::string line; std::getline(conf, line);) {
        settings += line.find("classic_config.nodes") == std::string::npos ? line + "\n" : "";
    }
    auto const file = fs::temp_directory_path() / (own.name() + ".conf");
    base::write_file(file, settings);
    auto words = own.up_words(1);
    words.insert(words.end(), {"--conf", file.string()});
    auto const up = test::run_rmqha(words);
    fs::remove(file);
    CAPTURE(up.errors);
    REQUIRE(up.status == 0);
    std::string log;
    REQUIRE(test::wait_until(1min, [&] { // it accepts connections a moment before
        log = base::read_file(own.folder() / "log/rabbit1@localhost.log").value_or("");
        return log.find("Server startup complete") != std::string::npos;
    }));
    for (auto at = log.find("Deprecated features: "); at != std::string::npos;
         at = log.find("Deprecated features: ", at + 1)) {
        CHECK_THAT(log.substr(at, 100), Contains("management_metrics_collection")); // of the plugin, whatever is set
    }
}

TEST_CASE("the cluster's folder is closed to others, and guest cannot log in", "[live]")
{
    test::LiveCluster live;
    auto const folder = local::clusters_home() / live.name();
    CHECK((fs::status(folder).permissions() & (fs::perms::group_all | fs::perms::others_all)) == fs::perms::none);
    CHECK((fs::status(folder / "home/rabbit1/.erlang.cookie").permissions() & fs::perms::mask) ==
          fs::perms::owner_read);
    CHECK_FALSE(base::readable_by_others(folder / local::k_password_file));
    CHECK(live.manage(1, "GET", "/api/whoami").status == 200);
    auto const guest = live.tool(1, {"rabbitmqctl", "-q", "list_users"});
    CHECK_THAT(guest, Contains("rmqha") && !Contains("guest"));
}

TEST_CASE("kill, pause, resume and restart leave a node in the state they promise", "[cluster][once]")
{
    test::LiveCluster live;
    auto const run = [&](std::string const& verb, std::string const& node) {
        return test::run_rmqha({"cluster", verb, "--name", live.name(), node});
    };
    auto const second = [&] {
        auto const status = test::run_rmqha({"--context", live.name(), "cluster", "status", "--format", "json"});
        auto node = nlohmann::json::parse(status.output).at("nodes").at(1);
        node["exit"] = status.status;
        return node;
    };
    live.resume(2); // counts as disturbing it: whatever fails below, the cluster is made whole again

    REQUIRE(second().at("state") == "running");
    CHECK(test::wait_until(3min, [&] { return second().at("exit") == 0; }));

    REQUIRE(run("pause", "rabbit2@localhost").status == 0);
    CHECK(second().at("state") == "paused");
    CHECK(second().at("serves") == false);
    CHECK(second().at("exit") == 1);

    REQUIRE(run("resume", "rabbit2").status == 0);
    CHECK(second().at("state") == "running");
    CHECK(test::wait_until(3min, [&] { return second().at("serves") == true; }));

    auto const pid = second().at("pid");
    REQUIRE(run("kill", "2").status == 0);
    CHECK(second().at("state") == "dead");
    CHECK(second().at("pid").is_null());
    auto const manifest = local::require_manifest(live.name());
    CHECK(local::processes_of(manifest.id, "rabbit2@localhost").empty());
    CHECK(run("kill", "2").status == 69);
    CHECK(run("pause", "2").status == 69);

    REQUIRE(test::run_rmqha({"cluster", "restart", "--name", live.name(), "--wait", "10m", "2"}).status == 0);
    CHECK(second().at("state") == "running");
    CHECK(test::wait_until(3min, [&] { return second().at("serves") == true; }));
    CHECK(second().at("pid") != pid);
    CHECK(run("restart", "9").status == 64);
}

TEST_CASE("killing cluster up with SIGKILL at any moment leaves what cluster down clears away", "[own][once]")
{
    auto const server = test::server_under_test();
    OwnCluster const own(server);
    auto const manifest = [&]() { return local::load_manifest(own.name()); };
    auto const moment = GENERATE(0, 1, 2, 3, 4);
    auto const reached = [&]() -> bool {
        base::Stop const never;
        switch (moment) {
        case 0:
            return fs::exists(own.folder());
        case 1:
            return fs::exists(own.folder() / "enabled_plugins");
        case 2:
            return manifest() && manifest()->epmd_pid != 0;
        case 3:
            return manifest() && manifest()->nodes[0].pid != 0;
        default:
            return manifest() &&
                   local::amqp_answers(manifest()->nodes, std::chrono::steady_clock::now() + 1s, never)[0];
        }
    };
    CAPTURE(moment);
    Underway underway(own.up_words(2));
    REQUIRE(test::wait_until(5min, reached));
    auto const ended = underway.end(SIGKILL);
    REQUIRE((ended == 128 + SIGKILL || (moment == 4 && ended == 0))); // by then it may be done
    auto const left = manifest();
    auto const down = own.command("down");
    CAPTURE(down.errors);
    CHECK(down.status == 0);
    CHECK_FALSE(fs::exists(own.folder()));
    if (left) {
        CHECK(local::processes_of(left->id).empty());
    }
    CHECK_FALSE(mounted(server.chroot.empty() ? "/nothing" : server.chroot));
}

TEST_CASE("interrupting cluster up stops what it started and ends with the signal's code", "[own]")
{
    auto const server = test::server_under_test();
    auto const signal = GENERATE(SIGINT, SIGTERM);
    OwnCluster const own(server);
    Underway underway(own.up_words(2));
    auto const started = [&] {
        auto const cluster = local::load_manifest(own.name());
        return cluster && cluster->nodes[1].pid != 0;
    };
    REQUIRE(test::wait_until(3min, started));
    auto const id = local::require_manifest(own.name()).id;
    auto const status = underway.end(signal);
    CAPTURE(underway.said());
    CHECK(status == 128 + signal);
    CHECK(local::processes_of(id).empty());
    CHECK_FALSE(fs::exists(own.folder()));
}

TEST_CASE("a cluster whose processes are gone is told apart from a running one", "[own][once]")
{
    auto const server = test::server_under_test();
    OwnCluster const own(server);
    REQUIRE(own.up(1).status == 0);
    REQUIRE(own.command("kill", {"1"}).status == 0);
    auto const cluster = local::require_manifest(own.name());
    CHECK(own.status().at("state") == "stopped");
    local::send_signal(cluster.id, local::processes_of(cluster.id),
                           SIGKILL); // the port mapper, as a reboot would
    REQUIRE(test::wait_until(3min, [&] { return local::processes_of(cluster.id).empty(); }));
    auto const again = own.up(1);
    CHECK(again.status == 69);
    CHECK_THAT(again.errors, Contains("stopped") && Contains("cluster restart --name " + own.name() + " 1\n") &&
                                 Contains("cluster down --name " + own.name()));

    SECTION("restart brings it back, port mapper and all")
    {
        CHECK(own.command("restart", {"--wait", "10m", "1"}).status == 0);
        CHECK(test::wait_until(3min, [&] { return own.status().at("state") == "running"; }));
    }
}

TEST_CASE("a node that ends while it boots fails cluster up, and nothing is left", "[own]")
{
    auto const server = test::server_under_test();
    OwnCluster const own(server);
    Underway underway(own.up_words(1));
    auto const pid = [&] {
        auto const cluster = local::load_manifest(own.name());
        return cluster ? cluster->nodes[0].pid : 0;
    };
    REQUIRE(test::wait_until(3min, [&] { return pid() != 0; }));
    auto const id = local::require_manifest(own.name()).id;
    // As if it had ended by itself. Its scripts start one program after the other: what a look misses would boot on.
    REQUIRE(test::wait_until(3min, [&] { return !local::processes_of(id, "rabbit1@localhost").empty(); }));
    base::SystemClock clock;
    base::Stop const never;
    local::stop_processes(id, {.node = "rabbit1@localhost"}, clock, never);
    auto const status = underway.end(0);
    CAPTURE(underway.said());
    CHECK(status == 69);
    CHECK(local::processes_of(id).empty());
    CHECK_FALSE(fs::exists(own.folder()));
}

TEST_CASE("cluster down --all asks on a terminal before it removes queues", "[own][once]")
{
    auto const server = test::server_under_test();
    // Apart from the clusters of other tests, and where scripts/test finds it, should this test not come to its end.
    auto const home = local::clusters_home().parent_path().parent_path() / "users" / test::unique_name("all");
    std::vector<std::string> const apart{"XDG_STATE_HOME=" + (home / "state").string(),
                                         "XDG_CONFIG_HOME=" + (home / "config").string()};
    OwnCluster const own(server);
    auto up = own.up_words(1);
    up.insert(up.end(), {"--base-port", "15200"}); // the others are not known there: far from all of them
    REQUIRE(test::run_rmqha(up, apart).status == 0);
    CHECK(test::run_rmqha({"--context", own.name(), "queue", "declare", "kept"}, apart).status == 0);
    auto const answer = [&](char const* keys) {
        test::Terminal terminal({"env", apart[0], apart[1], test::rmqha_binary(), "cluster", "down", "--all"}, {});
        CHECK(terminal.shows("remove cluster"));
        terminal.type(keys);
        return terminal.wait(5min);
    };
    auto const folder = home / "state/rmqha/clusters" / own.name();
    CHECK(answer("n\n") == 1);
    REQUIRE(fs::exists(folder));
    CHECK(answer("y\n") == 0);
    REQUIRE_FALSE(fs::exists(folder));
    fs::remove_all(home);
}

TEST_CASE("an ordinary user has clusters of their own, and a chroot is root's", "[own]")
{
    auto const server = test::server_under_test();
    auto const home = fs::temp_directory_path() / test::unique_name("rmqha-user");
    fs::create_directory(home);
    fs::permissions(home, fs::perms::all);
    // Where scripts/test finds it, should this test not come to its end.
    auto const users = local::clusters_home().parent_path().parent_path() / "users";
    fs::create_directories(users);
    fs::create_directory_symlink(home, users / home.filename());
    fs::copy_file(test::rmqha_binary(), home / "rmqha"); // the build may be in a folder that only root may enter
    auto const run = [&](std::vector<std::string> const& words) {
        base::Command command{.argv = {(home / "rmqha").string(), "cluster"},
                              .environment = {"HOME=" + home.string(), "XDG_STATE_HOME=" + (home / "state").string(),
                                              "XDG_CONFIG_HOME=" + (home / "config").string()},
                              .input = {},
                              .folder = home.string()};
        if (::geteuid() == 0) {
            command.argv.insert(command.argv.begin(),
                                {"setpriv", "--reuid", "65534", "--regid", "65534", "--clear-groups", "--"});
        }
        command.argv.insert(command.argv.end(), words.begin(), words.end());
        base::Stop const never;
        return base::run(command, std::chrono::steady_clock::now() + 15min, never);
    };
    if (server.chroot.empty()) {
        // Clusters of other users are not known when ports are chosen: far from all of them.
        auto const up = run({"up", "--nodes", "2", "--server", server.home, "--base-port", "15000", "--wait", "10m"});
        CAPTURE(up.output, up.errors);
        CHECK(up.status == 0);
        CHECK(test::wait_until(3min, [&] { return run({"status"}).status == 0; }));
        CHECK(run({"kill", "2"}).status == 0);
        CHECK(run({"restart", "--wait", "10m", "2"}).status == 0);
        CHECK(run({"down"}).status == 0);
        CHECK_FALSE(fs::exists(home / "state/rmqha/clusters/local"));
    } else {
        auto const up = run({"up", "--chroot", server.chroot});
        CHECK(up.status == 64);
        CHECK_THAT(up.errors, Contains("--chroot needs root"));
    }
    run({"down", "--all"});
    fs::remove_all(home);
    fs::remove(users / home.filename());
}
