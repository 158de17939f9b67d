#include "base/file.hpp"
#include "base/process.hpp"
#include "base/stop.hpp"
#include "runner/environment.hpp"
#include "runner/make.hpp"
#include "support/catch.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>

using namespace rmqha;

namespace {

std::optional<std::string> data_by(std::string const& script)
{
    runner::Environment environment;
    environment.add_assignments(R"(A=/a "B=/b c")");
    environment.add_script(script);
    return environment.value_of("MNESIA_BASE");
}

/// Of a node whose unit, rabbitmq-env.conf and rabbitmq.conf have these lines. It is stopped, unless it has an
/// `answer`.
runner::Places places_by(std::string const& unit, std::string const& variables, std::string const& settings,
                         std::string const& answer = {})
{
    test::TemporaryFolder const folder;
    base::write_file(folder / "rabbitmqctl", fmt::format("#!/bin/sh\necho '{}'\n", answer), 0700);
    base::write_file(folder / "env.conf", variables);
    base::write_file(folder / "rabbitmq.conf", settings);
    base::write_file(
        folder / "systemctl",
        fmt::format("#!/bin/sh\n[ $1 = cat ] && exec echo '{1}'\necho MainPID={2}; echo LoadState=loaded\n"
                    "echo Environment=RABBITMQ_CONF_ENV_FILE={0}/env.conf RABBITMQ_CONFIG_FILE={0}/rabbitmq\n",
                    folder.path().string(), unit, answer.empty() ? 0 : 1),
        0700);
    test::Variable const path("PATH", folder.path().string() + ":" + base::environment("PATH").value_or("/bin"));
    config::Settings host;
    host.runner.home = "/home/mq";
    return runner::make_host_runner(host)->places("rabbit@localhost", base::k_never, base::Stop());
}

} // namespace

TEST_CASE("rabbitmq-env.conf is read as a shell would, or not at all", "[runner]")
{
    CHECK(data_by("# MNESIA_BASE=/old\n") == "");
    CHECK(data_by("MNESIA_BASE=/old\r\n  export MNESIA_BASE=/new # since May\r\n") == "/new");
    CHECK(data_by("RABBITMQ_MNESIA_BASE=/one\nMNESIA_BASE=/two") == "/one");
    CHECK(data_by("V='/$x'\nMNESIA_BASE=\"${V}$B\"$A/d") == "/$x/b c/a/d");
    CHECK(data_by("NODENAME=rabbit@$(hostname)\nif true; then\nX=1\nfi\nMNESIA_BASE=/d") == "/d");
    for (auto const* const script :
         {"MNESIA_BASE=/$(hostname)", "MNESIA_BASE=`pwd`", "MNESIA_BASE=$UNSET/d", "MNESIA_BASE=${A:-/d}",
          "if true; then\nMNESIA_BASE=/d\nfi", "[ -d /d ] && MNESIA_BASE=/d", ". /etc/default/mq"}) {
        CAPTURE(script);
        CHECK_FALSE(data_by(script));
    }
}

TEST_CASE("what only a shell can tell of rabbitmq-env.conf is printed by a script", "[runner]")
{
    test::TemporaryFolder const folder;
    auto const data_after = [&](std::string const& text) {
        base::write_file(folder / "env.conf", text);
        runner::Environment unit;
        unit.add_assignments(R"("B=/b c")");
        auto const finished =
            base::run({.argv = {"sh"}, .input = unit.script_to_run(folder / "env.conf", {"MNESIA_BASE"})},
                      base::k_never, base::Stop());
        return finished.status == 0 ? finished.output : "failed";
    };
    CHECK(data_after("echo noise; cat; MNESIA_BASE=$B/$(echo d)") == "\"MNESIA_BASE=/b c/d\"\n");
    CHECK(data_after("MNESIA_BASE=$UNSET/d") == "failed");
}

TEST_CASE("a stopped node's places follow from its unit and its files", "[runner]")
{
    auto const usual = places_by("", "", "");
    CHECK(usual.data == "/home/mq/mnesia/rabbit@localhost");
    CHECK(usual.log == "/var/log/rabbitmq/rabbit@localhost.log");
    CHECK(usual.doubt.empty());

    auto const moved =
        places_by("", "MNESIA_BASE=/data/\nCONFIG_FILES=/c/*.conf", "log.dir = /logs\nlog.file = mq.log");
    CHECK(moved.data == "/data/rabbit@localhost");
    CHECK(moved.pid_file == "/data/rabbit@localhost.pid");
    CHECK(moved.log == "/logs/mq.log");
    CHECK(moved.settings == "/c/90-rmqha.conf");
    CHECK(places_by("", "MNESIA_DIR=/own/", "").data == "/own");
    CHECK_FALSE(places_by("", "MNESIA_BASE=$(cat /x)", "").doubt.empty());

    CHECK(places_by("", "", "log.console = true").log_is_journal);
    CHECK(places_by("", "LOGS=-", "").log_is_journal);
    CHECK_FALSE(places_by("", "", "log.console = true\nlog.file.level = info").log_is_journal);
    CHECK(places_by("StandardOutput=append:/out", "", "log.console = true").log == "/out");
}

TEST_CASE("a node is believed about its log only when it has booted", "[runner]")
{
    auto const log_if = [](std::string const& boots) {
        return places_by("", "", "", "place data /tmp\nplace boots " + boots + "\nplace log <stdout>").log;
    };
    CHECK(log_if("true") == "/var/log/rabbitmq/rabbit@localhost.log");
    CHECK(log_if("false") == "journalctl -u rabbitmq-server");
}

TEST_CASE("the paths of a node count only if its host has them", "[runner]")
{
    CHECK(places_by("", "MNESIA_DIR=/srv", "", "place data /tmp").next_data == "/srv");
    auto const confined = places_by("", "MNESIA_DIR=/srv", "", "place data /only/in/its/root");
    CHECK(confined.data == "/srv");
    CHECK(confined.next_data.empty());
    CHECK(confined.next_doubt.empty());
    CHECK_FALSE(places_by("", "MNESIA_DIR=$(cat /x)", "", "place data /tmp").next_doubt.empty());
}
