#include "base/error.hpp"
#include "base/file.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "local/boot.hpp"
#include "local/local.hpp"
#include "local/manifest.hpp"
#include "local/ports.hpp"
#include "local/probe.hpp"
#include "local/processes.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/fake_transport.hpp"
#include "support/manual_clock.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <sys/wait.h>

#include <csignal>
#include <fstream>
#include <thread>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using test::error_of;

namespace {

local::LocalCluster sample()
{
    local::LocalCluster cluster{.name = "trial",
                                    .id = "k7",
                                    .folder = "/state/clusters/trial",
                                    .created = "2026-01-01T00:00:00.000Z",
                                    .server = {"/opt/rabbit", "4.0.5", "/srv/trixie"},
                                    .plugins = {"rabbitmq_management", "rabbitmq_stomp"},
                                    .base_port = 21000,
                                    .epmd_pid = 17};
    cluster.nodes = {{1, "rabbit1@localhost", local::node_ports(21000, 1, cluster.plugins), 18},
                     {2, "rabbit2@localhost", local::node_ports(21000, 2, cluster.plugins), 0}};
    return cluster;
}

/// What of an installed server tells that it is one.
void make_server(std::filesystem::path const& home, std::string const& version)
{
    base::write_file(home / "sbin/rabbitmq-server", "", 0700);
    std::filesystem::create_directories(home / "plugins" / ("rabbit-" + version));
}

} // namespace

TEST_CASE("a manifest read back is what was written", "[provision]")
{
    auto const cluster = sample();
    CHECK(local::parse_manifest(local::manifest_text(cluster), cluster.folder) == cluster);
}

TEST_CASE("a manifest that is damaged or of another release is an error that names the file", "[provision]")
{
    for (auto const* const text :
         {"", "{}", "[1]", "{\"schema_version\": 2}", "{\"schema_version\": 1, \"name\": 7}"}) {
        CAPTURE(text);
        auto const error = error_of([&] { local::parse_manifest(text, "/state/x"); });
        CHECK(error.code() == base::ExitCode::config);
        CHECK_THAT(error.what(), Contains("/state/x/manifest.json"));
        CHECK_FALSE(error.hint().empty());
    }
}

TEST_CASE("a cluster leaves alone the folder that another of its name has by now", "[provision]")
{
    test::TemporaryFolder const state;
    test::Variable const home("XDG_STATE_HOME", state.path().string());
    auto mine = sample();
    mine.folder = local::clusters_home() / mine.name;
    CHECK_THAT(error_of([&] { local::save_manifest(mine); }).what(), Contains("was removed meanwhile"));
    CHECK_FALSE(std::filesystem::exists(mine.folder));

    auto other = mine;
    other.id = "k8";
    local::write_manifest(other);
    CHECK(error_of([&] { local::save_manifest(mine); }).code() == base::ExitCode::unavailable);
    local::remove_folder(mine);
    CHECK(local::load_manifest(mine.name) == other);
    local::remove_folder(other);
    CHECK_FALSE(std::filesystem::exists(other.folder));
}

TEST_CASE("clusters that cannot be looked for are told with the reason", "[provision]")
{
    test::Variable const home("XDG_STATE_HOME", "/" + std::string(300, 'x'));
    base::SystemClock clock;
    base::Stop const stop;
    test::FakeTransport transport;
    auto const error = error_of([&] { local::take_down("trial", {clock, stop, transport}); });
    CHECK(error.code() == base::ExitCode::unavailable);
    CHECK_THAT(error.what(), Contains("/clusters/trial: File name too long"));
}

TEST_CASE("a node is found by number, short name and full name", "[provision]")
{
    auto cluster = sample();
    for (auto const* const text : {"2", "rabbit2", "rabbit2@localhost"}) {
        CHECK(local::find_node(cluster, text).number == 2);
    }
    auto const error = error_of([&] { local::find_node(cluster, "rabit2"); });
    CHECK(error.code() == base::ExitCode::usage);
    CHECK_THAT(error.hint().text(), Contains("Did you mean \"rabbit2\"?"));
    CHECK_THROWS_AS(local::find_node(cluster, "3"), base::Error);
    CHECK_THROWS_AS(local::find_node(cluster, ""), base::Error);
}

TEST_CASE("a cluster's name can be a folder's, and nothing else", "[provision]")
{
    for (auto const& good :
         {std::string("local"), std::string("test-3.10"), std::string("a_b"), std::string("1"), std::string(40, 'a')}) {
        CHECK_NOTHROW(local::check_cluster_name(good));
    }
    for (auto const& bad : {std::string(), std::string(".."), std::string("a/b"), std::string("-a"), std::string("A"),
                            std::string("a b"), std::string(41, 'a')}) {
        CAPTURE(bad);
        CHECK(error_of([&] { local::check_cluster_name(bad); }).code() == base::ExitCode::usage);
    }
}

TEST_CASE("the base port is the same for the same cluster, and moves on past ports in use", "[provision]")
{
    auto const free = [](std::uint16_t) { return true; };
    auto const first = local::find_base_port("/state/clusters/local", free);
    CHECK(local::find_base_port("/state/clusters/local", free) == first);
    CHECK(local::find_base_port("/state/clusters/other", free) != first);
    CHECK(first + local::k_port_block <= 32768);
    auto const last_of_block = static_cast<std::uint16_t>(first + local::k_port_block - 1);
    auto const next =
        local::find_base_port("/state/clusters/local", [&](std::uint16_t port) { return port != last_of_block; });
    CHECK(next != first);
}

TEST_CASE("without free ports the search ends in an error, and a given base port names the one in use", "[provision]")
{
    auto const error = error_of([] { local::find_base_port("x", [](std::uint16_t) { return false; }); });
    CHECK(error.code() == base::ExitCode::unavailable);
    CHECK_THAT(error.hint().text(), Contains("--base-port"));
    auto const taken = error_of([] { local::check_base_port(21000, [](std::uint16_t p) { return p != 21040; }); });
    CHECK_THAT(taken.what(), Contains("21040"));
    CHECK_NOTHROW(local::check_base_port(21000, [](std::uint16_t) { return true; }));
}

TEST_CASE("ports that are held for a cluster are not free for another", "[provision]")
{
    auto const base_port = local::find_base_port("held", local::port_is_free);
    auto const held = local::hold_ports(base_port);
    REQUIRE(held);
    CHECK_FALSE(local::hold_ports(base_port));
    CHECK(local::find_base_port("held", local::port_is_free) != base_port);
}

TEST_CASE("a process's state and age are read from its stat line, whatever it is called", "[provision]")
{
    // proc(5): the start time is field 22, here 5000 ticks of 1/100 s.
    std::string const fields = " 1 7 7 0 -1 4194560 1 2 3 4 5 6 7 8 20 0 1 0 5000 1000 10";
    auto const running = local::parse_stat("7 (beam.smp) S" + fields, 60s, 100);
    REQUIRE(running);
    CHECK(running->program == "beam.smp");
    CHECK_FALSE(running->paused);
    CHECK(running->age == 10s);
    auto const odd = local::parse_stat("7 (a) T (b) T" + fields, 60s, 100);
    REQUIRE(odd);
    CHECK(odd->program == "a) T (b");
    CHECK(odd->paused);
    CHECK_FALSE(local::parse_stat("7 (beam.smp) Z" + fields, 60s, 100));
    CHECK_FALSE(local::parse_stat("", 60s, 100));
    CHECK_FALSE(local::parse_stat("7 (x) S 1 2", 60s, 100));
}

TEST_CASE("the Erlang machine speaks for a node's processes", "[provision]")
{
    CHECK_FALSE(local::machine_of({}));
    CHECK(local::machine_of({{3, "n", "inet_gethost"}, {2, "n", "beam.smp"}})->pid == 2);
    CHECK(local::machine_of({{3, "n", "sh"}})->pid == 3);
}

TEST_CASE("running nodes are counted in what the management API answers, and nothing else is taken for it",
          "[provision]")
{
    CHECK(local::running_in(R"([{"name":"a","running":true},{"name":"b","running":false},{"name":"c"}])") == 1);
    CHECK(local::running_in("[]") == 0);
    CHECK(local::running_in(R"({"error":"x"})") == -1);
    CHECK(local::running_in("<html>") == -1);
    CHECK(local::running_in(R"([{"running":"yes"},3,null])") == 0);
}

TEST_CASE("queues are counted in what the management API answers, and nothing else is taken for it", "[provision]")
{
    CHECK(local::queues_in(R"({"object_totals":{"queues":4}})") == 4U);
    CHECK(local::queues_in(R"({"object_totals":{"queues":0}})") == 0U);
    for (auto const* const body : {R"({"object_totals":{}})", R"({"error":"x"})", "[]", "<html>", ""}) {
        CHECK_FALSE(local::queues_in(body));
    }
}

TEST_CASE("the last lines of a log are told without blank ends", "[provision]")
{
    using Lines = std::vector<std::string>;
    CHECK(local::last_lines("", 3) == Lines{});
    CHECK(local::last_lines("\n\n", 3) == Lines{});
    CHECK(local::last_lines("one", 3) == Lines{"one"});
    CHECK(local::last_lines("one\ntwo\r\nthree\r\n\r\n", 2) == Lines{"two", "three"});
    CHECK(local::last_lines("one\n\ntwo\n", 5) == Lines{"one", "", "two"});
}

TEST_CASE("a node that ended is told with the end of its log, however large that is", "[provision]")
{
    test::TemporaryFolder const folder;
    auto cluster = sample();
    cluster.folder = folder.path();
    auto const log = folder / "log/rabbit1@localhost.log";
    base::write_file(log, "");
    std::filesystem::resize_file(log, 65U << 20U); // takes no space
    std::ofstream(log, std::ios::app) << "\n1\n2\n3\n4\n5\n6\n7\n8\n9\nthe reason\n";
    test::ManualClock clock;
    base::Stop const stop;
    test::FakeTransport transport;
    std::string told;
    local::World const world{
        .clock = clock, .stop = stop, .transport = transport, .warn = [&](auto const& text) { told += text; }};
    auto const error = error_of([&] { local::await_nodes(cluster, cluster.nodes, clock.now() + 1min, world); });
    CHECK(error.what() == std::string("rabbit1@localhost: exited while it was starting"));
    CHECK_THAT(told, Catch::EndsWith("\n  9\n  the reason"));
}

TEST_CASE("after a package's upgrade the server beside the old one is taken, if of the same series", "[provision]")
{
    test::TemporaryFolder const folder;
    local::Server const old{
        .home = (folder / "rabbitmq_server-3.10.7").string(), .version = "3.10.7", .chroot = {}};
    make_server(folder / "rabbitmq_server-3.10.8", "3.10.8");
    make_server(folder / "rabbitmq_server-3.13.1", "3.13.1");
    auto const present = local::present_server(old);
    CHECK(present.home == (folder / "rabbitmq_server-3.10.8").string());
    CHECK(present.version == "3.10.8");
    auto cluster = sample();
    cluster.server = old;
    std::vector<std::string> const tool{"rabbitmqctl", "status"};
    CHECK_THAT(local::command_of_tool(cluster, cluster.nodes.front(), tool).argv,
               Catch::Matchers::VectorContains(present.home + "/sbin/rabbitmqctl"));
    make_server(old.home, old.version);
    CHECK(local::present_server(old).home == old.home);
}

TEST_CASE("a server's tools run on the Erlang that lies beside it", "[provision]")
{
    test::TemporaryFolder const folder;
    test::Variable const path("PATH", "/usr/bin");
    make_server(folder / "lib/rabbitmq", "4.2.5");
    auto cluster = sample();
    cluster.server = local::find_server({.path = folder.path().string(), .chroot = {}});
    std::vector<std::string> const tool{"rabbitmqctl", "status"};
    auto const words = [&] { return local::command_of_tool(cluster, cluster.nodes.front(), tool).argv; };
    CHECK_THAT(words(), Catch::Matchers::VectorContains(std::string("PATH=/usr/bin")));
    base::write_file(folder / "lib/erlang/bin/erl", "#!/bin/sh\n", 0700);
    CHECK_THAT(words(), Catch::Matchers::VectorContains("PATH=" + (folder / "lib/erlang/bin").string() + ":/usr/bin"));
}

TEST_CASE("without its server no node is stopped to be restarted", "[provision]")
{
    test::TemporaryFolder const folder;
    make_server(folder / "rabbitmq_server-4.1.0", "4.1.0");
    auto cluster = sample();
    cluster.server = {.home = (folder / "rabbitmq_server-4.0.5").string(), .version = "4.0.5", .chroot = {}};
    base::SystemClock clock;
    base::Stop const stop;
    test::FakeTransport transport;
    auto const error = error_of([&] {
        local::restart_nodes(cluster, {&cluster.nodes.front()}, {}, {clock, stop, transport});
    });
    CHECK(error.code() == base::ExitCode::unavailable);
    CHECK_THAT(error.what(), Contains("RabbitMQ 4.0.5 is no longer in "));
    CHECK(cluster.nodes.front().pid == 18);
}

TEST_CASE("a node that we have started leaves no zombie when it ends", "[provision]")
{
    test::TemporaryFolder const state;
    test::Variable const home("XDG_STATE_HOME", state.path().string());
    auto cluster = sample();
    cluster.folder = local::clusters_home() / cluster.name;
    cluster.server = {.home = state.path().string(), .version = "4.0.5", .chroot = {}};
    base::write_file(state / "sbin/rabbitmq-server", "#!/bin/sh\n", 0700);
    local::write_manifest(cluster);
    std::filesystem::create_directory(cluster.folder / "log");
    auto& node = cluster.nodes.front();
    local::start_node(cluster, node);
    auto const deadline = std::chrono::steady_clock::now() + 10s;
    while (::kill(node.pid, 0) == 0 && std::chrono::steady_clock::now() < deadline) {
        std::this_thread::yield();
    }
    CHECK(::kill(node.pid, 0) != 0); // to a zombie a signal can be sent
}

TEST_CASE("a process that only has a node's old number is never touched", "[provision]")
{
    auto const pid = base::start_detached({.argv = {"sleep", "60"}}, "/dev/null");
    local::send_signal("some-cluster", {{.pid = pid, .node = "rabbit1@localhost", .program = "sleep"}}, SIGKILL);
    // Had it been sent, the SIGKILL would have come first.
    ::kill(pid, SIGTERM);
    int status = 0;
    REQUIRE(::waitpid(pid, &status, 0) == pid);
    CHECK(WTERMSIG(status) == SIGTERM);
}
