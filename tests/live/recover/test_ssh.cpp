#include "live/ssh_server.hpp"
#include "runner/make.hpp"
#include "runner/tool.hpp"

#include "base/stop.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"

using namespace rmqha;
using namespace std::chrono_literals;
using base::ExitCode;
using Catch::Contains;
using Words = std::vector<std::string>;

namespace {

std::unique_ptr<runner::Runner> runner_by(std::string const& ssh_config)
{
    config::Settings settings;
    settings.runner.kind = config::RunnerSettings::Kind::ssh;
    settings.runner.ssh_config = ssh_config;
    return runner::make_host_runner(settings);
}

runner::Job job(Words argv, base::Duration time = 1min)
{
    return {.argv = std::move(argv), .input = {}, .deadline = std::chrono::steady_clock::now() + time};
}

} // namespace

TEST_CASE("a program run by ssh is the same as here: arguments, streams, status", "[own][once]")
{
    test::SshServer const server;
    auto const runner = runner_by(server.client_configuration());
    base::Stop const stop;

    auto said = job({"sh", "-c", "printf 'a\\0\\377\\n'; cat; printf 'oops\\n' >&2; exit 255"});
    said.input = std::string("in\0\xfe", 4);
    auto const finished = runner->run("rabbit@a", said, stop);
    CHECK(finished.status == 255);
    CHECK((finished.output == std::string("a\0\377\nin\0\xfe", 8)));
    CHECK(finished.errors == "oops\n");
    CHECK(runner->run("rabbit@a", job({"sh", "-c", "kill -9 $$"}), stop).status == 137);

    std::string every;
    for (int byte = 1; byte < 256; ++byte) {
        every += static_cast<char>(byte);
    }
    Words const hostile{
        "",   every, "-n", "$(touch /tmp/x) `id` $HOME ~ * ;|&<>", "'", "\\", "'\\''", "\n", "two words", "a=b",
        "\"", "!!",  "#"};
    Words argv{"printf", "<%s>"};
    std::string expected;
    for (auto const& word : hostile) {
        argv.push_back(word);
        expected += "<" + word + ">";
    }
    CHECK((runner->run("rabbit@a", job(argv), stop).output == expected));

    // A file, in blocks; a folder cannot be read.
    auto const stream = runner->read("rabbit@a", "/proc/self/cmdline");
    auto const deadline = std::chrono::steady_clock::now() + 1min;
    CHECK((stream->next(deadline, stop) == std::string("cat\0--\0/proc/self/cmdline\0", 26)));
    CHECK(stream->next(deadline, stop).empty());
    auto const folder = test::error_of([&] { runner->read("rabbit@a", "/nowhere", 10)->next(deadline, stop); });
    CHECK(folder.code() == ExitCode::data);
    CHECK_THAT(folder.what(), Contains("rabbit@a: cannot read /nowhere: No such file"));
}

TEST_CASE("what keeps ssh from running a program is told from what the program says", "[own][once]")
{
    test::SshServer const server;
    base::Stop const stop;
    auto const failure = [&](std::string const& changes, Words argv = {"true"}, base::Duration time = 1min) {
        auto const runner = runner_by(server.client_configuration(changes));
        return test::error_of([&] { runner->run("rabbit@a", job(std::move(argv), time), stop); });
    };
    auto const unknown_key = failure("UserKnownHostsFile /dev/null");
    CHECK(unknown_key.code() == ExitCode::denied);
    CHECK_THAT(unknown_key.what(), Contains("Host key verification failed"));
    server.accept("other");
    auto const wrong_key = failure("");
    server.accept("client");
    CHECK(wrong_key.code() == ExitCode::denied);
    CHECK_THAT(wrong_key.what(), Contains("Permission denied"));
    CHECK(failure("Port 1").code() == ExitCode::unavailable);
    CHECK(failure("", {"rmqha-no-such-tool"}).code() == ExitCode::unavailable);

    auto const hung = failure("", {"sleep", "600"}, 5s);
    CHECK(hung.code() == ExitCode::timeout);
    CHECK_THAT(hung.what(), Contains("rabbit@a: sleep 600 did not end in time"));
    server.pause();
    CHECK(failure("", {"true"}, 3s).code() == ExitCode::timeout);
    server.resume();
    CHECK(runner_by(server.client_configuration())->run("rabbit@a", job({"true"}), stop).status == 0);
}
