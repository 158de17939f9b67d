#include "base/file.hpp"
#include "base/stop.hpp"
#include "runner/broker_process.hpp"
#include "runner/make.hpp"
#include "runner/startup_output.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>

#include <filesystem>

using namespace rmqha;
using namespace std::chrono_literals;
using runner::Act;
using runner::ProcessState;

namespace {

std::string const k_service_node = "rabbit@localhost";

/// A host on which a script starts what looks like a node, and no systemd runs.
class Host {
public:
    Host()
    {
        std::filesystem::create_directories(folder / "mnesia");
        std::filesystem::copy_file("/bin/sleep", folder / "beam.smp");
        base::write_file(folder / "begin",
                         fmt::format("#!/bin/sh\n{0}/beam.smp 600 >/dev/null 2>&1 &\necho $! >{0}/mnesia/$1.pid\n"
                                     "until grep -q beam.smp /proc/$!/comm; do :; done\n", // it is a shell until then
                                     folder.path().string()),
                         0700);
        base::write_file(folder / "systemctl",
                         "#!/bin/sh\necho 'System has not been booted with systemd as init system (PID 1).' >&2\n"
                         "exit 1\n",
                         0700);
        settings.runner.home = folder.path();
    }

    void act(Act act) const { runner::make_host_runner(settings, own)->act(k_service_node, act, deadline(), stop); }
    ProcessState state() const
    {
        return runner::make_host_runner(settings, own)->state(k_service_node, deadline(), stop);
    }
    std::string own_start() const { return (folder / "begin").string() + " {node}"; }

    test::TemporaryFolder folder;
    config::Settings settings;
    runner::OwnCommands own;
    base::Stop stop;

private:
    static base::TimePoint deadline() { return std::chrono::steady_clock::now() + 1min; }

    test::Variable const m_path{"PATH", folder.path().string() + ":" + base::environment("PATH").value_or("/bin")};
};

} // namespace

TEST_CASE("a node without systemd is started by the user's command, and its process found", "[runner]")
{
    Host host;
    host.own.start = host.own_start();
    CHECK(host.state() == ProcessState::stopped);
    host.act(Act::stop); // nothing to do
    host.act(Act::start);
    CHECK(host.state() == ProcessState::running);
    host.act(Act::pause);
    CHECK(host.state() == ProcessState::paused);

    host.own.start.clear(); // it runs, whoever has started it
    CHECK(host.state() == ProcessState::paused);
    auto const error = test::error_of([&] { host.act(Act::start); });
    CHECK_THAT(error.hint().text(), Catch::Contains("--runner-start"));

    host.own.start = host.own_start();
    host.act(Act::stop);
    CHECK(host.state() == ProcessState::stopped);
}

TEST_CASE("the user's own command stops a node, and none that nothing could start again", "[runner]")
{
    Host host;
    host.own.stop = "pkill -KILL -F " + (host.folder / "mnesia/rabbit@localhost.pid").string();
    CHECK_THROWS_WITH(runner::make_host_runner(host.settings, host.own), Catch::StartsWith("--runner-stop: "));
    host.own.start = host.own_start();
    host.act(Act::start);
    CHECK_THAT(runner::make_host_runner(host.settings, host.own)->describe(k_service_node, Act::stop),
               Catch::StartsWith("pkill -KILL"));
    host.act(Act::stop);
    CHECK(host.state() == ProcessState::stopped);
}

TEST_CASE("a stop waits for the process, whose pid file goes first", "[runner]")
{
    Host host;
    auto const pid_file = (host.folder / "mnesia/rabbit@localhost.pid").string();
    host.own = {.start = host.own_start(), .stop = "rm " + pid_file};
    host.act(Act::start);
    auto const pid = base::read_file(pid_file).value();
    auto const runner = runner::make_host_runner(host.settings, host.own);
    CHECK_THROWS_WITH(runner->act(k_service_node, Act::stop, std::chrono::steady_clock::now() + 2s, host.stop),
                      Catch::Contains("in time"));
    base::write_file(pid_file, pid);
    host.own.stop.clear();
    host.act(Act::stop);
}

TEST_CASE("a broker without a pid file is told from tools and from other nodes", "[runner]")
{
    std::string const listing = "7 /erts/beam.smp -W w -- -home /var/lib/rabbitmq -- -noshell -s rabbit boot -boot x\n"
                                "8 /erts/beam.smp -B -- -home /var/lib/rabbitmq -- -run escript start\n"
                                "9 /erts/beam.smp -W w -- -home /var/lib/rabbitmq2 -- -s rabbit boot\n";
    CHECK(runner::brokers_in(listing, "/var/lib/rabbitmq/") == std::vector<std::string>{"7"});
    auto const environment = std::string("A=1") + '\0' + "RABBITMQ_NODENAME=hare@a" + '\0';
    CHECK(runner::names_other_node(environment, "rabbit@a"));
    CHECK_FALSE(runner::names_other_node(environment, "hare@a"));
    CHECK_FALSE(runner::names_other_node("A=1", "rabbit@a"));
}

TEST_CASE("the reason of a failed boot is found in what the broker printed", "[runner]")
{
    auto const logged = [](std::vector<std::string> const& lines) {
        std::string text;
        for (auto const& line : lines) {
            text += fmt::format("2026-01-31 12:00:00.138648+00:00 [error] <0.144.0> {}\n", line);
        }
        return text;
    };
    auto const failure = [&](std::string const& key) {
        return logged({"  - Conf file attempted to set unknown variable: " + key, "", "BOOT FAILED", "===========",
                       "Error during startup: {error,failed_to_prepare_configuration}", "", "  crasher:", ""});
    };
    Host host;
    host.settings.runner.log_folder = host.folder.path();
    base::write_file(host.folder / "startup_log", failure("old") + failure("new"));
    base::write_file(host.folder / "startup_err", "Kernel pid terminated\n");
    auto const output = [&] {
        auto const hosts = runner::make_host_runner(host.settings);
        auto const places = hosts->places(k_service_node, base::k_never, host.stop);
        return runner::last_words_in(
            runner::read_startup_output(*hosts, k_service_node, places, base::k_never, host.stop));
    };
    CHECK(output() == "  - Conf file attempted to set unknown variable: new\nBOOT FAILED\n===========\n"
                      "Error during startup: {error,failed_to_prepare_configuration}");
    CHECK(runner::boot_failure_in("\x1B[38;5;160m" + failure("new") + "BOOT FAILED\n") == output());
    base::write_file(host.folder / "startup_log", failure("old") + "  Starting broker... completed with 0 plugins.\n");
    CHECK(output() == "Kernel pid terminated");
}
