#include "runner/make.hpp"
#include "runner/tool.hpp"

#include "base/file.hpp"
#include "base/stop.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>
#include <unistd.h>

using namespace rmqha;
using namespace std::chrono_literals;
using base::ExitCode;
using runner::Act;
using Words = std::vector<std::string>;

namespace {

std::string const k_node = "rabbit@localhost";

runner::Job job(Words argv, base::Duration time = 1min)
{
    return {.argv = std::move(argv), .input = {}, .deadline = std::chrono::steady_clock::now() + time};
}

/// What the service's process does when systemctl says that of it.
runner::ProcessState state_by(std::string const& said)
{
    test::TemporaryFolder const folder;
    base::write_file(folder / "systemctl",
                     fmt::format("#!/bin/sh\n[ \"$1 $3\" = 'show rabbitmq-server' ] || exit 1\n"
                                 "printf '{}\\n'\n",
                                 said),
                     0700);
    test::Variable const path("PATH", folder.path().string() + ":" + base::environment("PATH").value_or("/bin"));
    return runner::make_host_runner({})->state(k_node, std::chrono::steady_clock::now() + 1min, base::Stop());
}

} // namespace

TEST_CASE("programs of this host are run as they are", "[runner]")
{
    auto const host = runner::make_host_runner({});
    base::Stop const stop;
    auto told = job({"sh", "-c", "cat; exit 3"});
    told.input = "in";
    auto const finished = host->run(k_node, told, stop);
    CHECK(finished.status == 3);
    CHECK(finished.output == "in");
    CHECK(runner::run_well(*host, k_node, job({"echo", "$HOME *"}), stop) == "$HOME *\n");

    auto const failed = test::error_of([&] {
        runner::run_well(*host, k_node, job({"sh", "-c", "echo no >&2; exit 2"}), stop);
    });
    CHECK(failed.what() == std::string("rabbit@localhost: sh -c 'echo no >&2; exit 2' ended with 2: no"));
    auto const late = test::error_of([&] { host->run(k_node, job({"sleep", "600"}, 10ms), stop); });
    CHECK(late.code() == ExitCode::timeout);
    CHECK(late.what() == std::string("rabbit@localhost: sleep 600 did not end in time"));
    CHECK(test::error_of([&] { host->run(k_node, job({"rmqha-no-such-tool"}), stop); }).code() ==
          ExitCode::unavailable);
}

TEST_CASE("why a tool failed is what it calls an error, not the usage or the advice below")
{
    auto const complaint_in = [](std::string const& errors) {
        return runner::complaint_in({.status = 1, .output = "out", .errors = errors});
    };
    CHECK(complaint_in("Error (argument validation): not_enough_args\n\nUsage\n\nrabbitmqctl [--node]\n") ==
          "not_enough_args");
    CHECK(complaint_in("Error: unable to perform an operation on node 'a@b'. Please see below.\n\n * cookie\n") ==
          "unable to perform an operation on node 'a@b'. Please see below");
    CHECK(complaint_in("warning\nError:\n\n{:undef, []}\nmore\n") == "{:undef, []}");
    CHECK(complaint_in("warning\nno such file.\n") == "no such file");
    CHECK(complaint_in("Error:\n") == "Error:");
}

TEST_CASE("sudo has refused when that is the last that is said", "[runner]")
{
    auto const host = runner::make_host_runner({});
    base::Stop const stop;
    auto const run = [&](std::string const& said) {
        return host->run(k_node, job({"sh", "-c", "printf '" + said + "' >&2; exit 1"}), stop);
    };
    auto const refused = test::error_of([&] { run("warning: x\\nsudo: a password is required\\n"); });
    CHECK(refused.code() == ExitCode::denied);
    CHECK(refused.what() == std::string("rabbit@localhost: sudo does not run sh: a password is required"));
    CHECK_THROWS(run("Sorry, user ops is not allowed to execute this as root on a.\\n"));
    CHECK(run("sudo: unable to resolve host a\\n").errors.empty()); // as from `test -d`
    CHECK(run("sudo: unable to resolve host a\\nthe tool failed\\n").status == 1);
}

TEST_CASE("a file is read whole or from near its end; what it is missing for is told", "[runner]")
{
    auto const host = runner::make_host_runner({});
    base::Stop const stop;
    test::TemporaryFolder const folder;
    std::string const text(300'000, 'x');
    base::write_file(folder / "log", text + "end", 0600);
    auto const read = [&](std::string const& path, std::uint64_t most) {
        auto const stream = host->read(k_node, path, most);
        std::string all;
        for (auto block = stream->next(base::k_never, stop); !block.empty();
             block = stream->next(base::k_never, stop)) {
            all += block;
        }
        return all;
    };
    CHECK((read(folder / "log", UINT64_MAX) == text + "end"));
    CHECK(read(folder / "log", 4) == "xend");
    auto const missing = test::error_of([&] { read("/nowhere/log", UINT64_MAX); });
    CHECK(missing.code() == ExitCode::data);
    CHECK(missing.what() == std::string("rabbit@localhost: cannot read /nowhere/log: No such file or directory"));
}

TEST_CASE("a file is missing only when that is said, not when it cannot be read for another reason", "[runner]")
{
    auto const code_of = [](std::string const& said) {
        return test::error_of([&] { runner::require_read({1, "", said}, k_node, "/f"); }).code();
    };
    CHECK(code_of("cat: /f: No such file or directory\n") == ExitCode::data);
    CHECK(code_of("tail: cannot open '/f' for reading: Permission denied\n") == ExitCode::denied);
    CHECK(code_of("tail: error reading '/f': Input/output error\n") == ExitCode::unavailable);
    CHECK(code_of("cat: /f: Datei oder Verzeichnis nicht gefunden\n") == ExitCode::unavailable);
}

TEST_CASE("files are read by a tool that gives its reasons in English", "[runner]")
{
    test::TemporaryFolder const folder;
    base::write_file(folder / "tail", "#!/bin/sh\nprintf \"$LC_ALL\"\n", 0700);
    test::Variable const path("PATH", folder.path().string() + ":" + base::environment("PATH").value_or("/bin"));
    test::Variable const language("LC_ALL", "de_DE.UTF-8");
    auto const host = runner::make_host_runner({});
    CHECK(host->read(k_node, "/f", 4)->next(base::k_never, base::Stop()) == "C");
}

TEST_CASE("a service's process is found by what systemctl says", "[runner]")
{
    CHECK(state_by(fmt::format("MainPID={}", ::getpid())) == runner::ProcessState::running);
    CHECK(state_by("MainPID=0") == runner::ProcessState::stopped);
}

TEST_CASE("what a login script writes is not taken for an answer", "[runner]")
{
    auto const error = test::error_of([] { state_by("Welcome\\n\\nMainPID=1"); });
    CHECK(error.what() == std::string("rabbit@localhost: a login on its host prints \"Welcome\" into the output; "
                                      "silence .bashrc there"));
}

TEST_CASE("what would be run is told as a person types it", "[runner]")
{
    config::Settings settings;
    auto const here = runner::make_host_runner(settings);
    CHECK(here->describe(k_node, {"rabbitmqctl", "stop_app"}) == "rabbitmqctl -n rabbit@localhost stop_app");
    CHECK(here->describe(k_node, Act::start) == "systemctl start --no-block rabbitmq-server");
    settings.runner.sudo = true;
    settings.nodes = {config::parse_node("a,ssh=ops@a:22")};
    auto const there = runner::make_host_runner(settings);
    CHECK(there->describe("rabbit@a", {"rabbitmqctl", "eval", "nodes()."}) ==
          R"(ssh ssh://ops@a:22 'sudo -n rabbitmqctl -n rabbit@a eval '\''nodes().'\''')");
    CHECK(there->describe("rabbit@a", Act::kill) ==
          "ssh ssh://ops@a:22 'sudo -n systemctl kill --signal=KILL rabbitmq-server'");
}

TEST_CASE("two nodes are not taken for one", "[runner]")
{
    config::Settings settings;
    settings.nodes = {config::parse_node("a.one.com"), config::parse_node("b.one.com")};
    CHECK(runner::node_names(settings) == Words{"rabbit@a", "rabbit@b"});
    settings.nodes.push_back(config::parse_node("a.two.com"));
    auto const error = test::error_of([&] { runner::node_names(settings); });
    CHECK(error.code() == ExitCode::usage);
    CHECK(error.what() == std::string("a.two.com: two nodes would be called rabbit@a"));
}
