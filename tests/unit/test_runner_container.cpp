#include "base/file.hpp"
#include "base/stop.hpp"
#include "runner/make.hpp"
#include "runner/tool.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>

using namespace rmqha;
using namespace std::chrono_literals;
using Catch::Contains;
using runner::Act;
using runner::Containers;
using runner::ProcessState;
using Lines = std::vector<std::string>;

namespace {

std::string const k_pod_node = "rabbit@mq-0.mq-nodes.prod";

/// A docker or kubectl that writes down its arguments, each in brackets, and answers what the test has set.
class StandIn {
public:
    explicit StandIn(Containers containers) : m_containers(std::move(containers))
    {
        auto const script =
            fmt::format("#!/bin/sh\ncd {}\n{{ printf '%s' \"${{0##*/}}\"; printf '[%s]' \"$@\"; echo; }} >>calls\n"
                        "[ -f errors ] && cat errors >&2\n[ -f output ] && cat output\n"
                        "[ \"$2\" = -i ] && cat\n[ -f status ] && exit \"$(cat status)\"\nexit 0\n",
                        m_folder.path().string());
        for (auto const* const tool : {"docker", "kubectl"}) {
            base::write_file(m_folder / tool, script, 0700);
        }
    }

    void answer(std::string const& output, std::string const& errors = "", int status = 0) const
    {
        base::write_file(m_folder / "output", output);
        base::write_file(m_folder / "errors", errors);
        base::write_file(m_folder / "status", std::to_string(status));
    }
    /// What was called since the last time.
    std::string calls() const
    {
        auto text = base::read_file(m_folder / "calls").value_or("");
        base::write_file(m_folder / "calls", "");
        return text;
    }
    base::Finished run(Lines argv, std::string input = "") const
    {
        return runner()->run(k_pod_node, {.argv = std::move(argv), .input = std::move(input), .deadline = deadline()},
                             m_stop);
    }
    std::string act(Act act) const
    {
        runner()->act(k_pod_node, act, deadline(), m_stop);
        return calls();
    }
    ProcessState state() const { return runner()->state(k_pod_node, deadline(), m_stop); }
    std::string read(std::string const& path, std::uint64_t most) const
    {
        return runner()->read(k_pod_node, path, most)->next(deadline(), m_stop);
    }
    std::unique_ptr<runner::Runner> runner() const { return runner::make_container_runner(m_containers); }

private:
    static base::TimePoint deadline() { return std::chrono::steady_clock::now() + 1min; }

    Containers m_containers;
    test::TemporaryFolder m_folder;
    test::Variable const m_path{"PATH", m_folder.path().string() + ":" + base::environment("PATH").value_or("/bin")};
    base::Stop m_stop;
};

} // namespace

TEST_CASE("a node's container is reached by docker, without a shell", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    CHECK(docker.run({"rabbitmqctl", "eval", "$(id) 'x'; *"}).status == 0);
    CHECK(docker.calls() == "docker[exec][mq-0][rabbitmqctl][-n][rabbit@mq-0.mq-nodes.prod][eval][$(id) 'x'; *]\n");
    CHECK(docker.run({"dd", "of=a b"}, "secret").output == "secret");
    CHECK(docker.calls() == "docker[exec][-i][mq-0][dd][of=a b]\n");
    CHECK(docker.act(Act::start) == "docker[start][mq-0]\n");
    CHECK(docker.act(Act::kill) == "docker[kill][mq-0]\n");
    CHECK(docker.act(Act::pause) == "docker[pause][mq-0]\n");

    docker.answer("running\n");
    CHECK(docker.state() == ProcessState::running);
    CHECK(docker.calls() == "docker[inspect][--format][{{.State.Status}}][mq-0]\n");
    CHECK_THAT(docker.act(Act::stop), Contains("docker[stop][-t][59][mq-0]\n"));
    CHECK_THAT(docker.act(Act::resume), !Contains("unpause"));
    docker.answer("paused\n");
    CHECK(docker.state() == ProcessState::paused);
    docker.calls();
    CHECK_THAT(docker.act(Act::stop), Contains("docker[unpause][mq-0]\ndocker[stop]"));
    docker.answer("exited\n");
    CHECK(docker.state() == ProcessState::stopped);

    StandIn const named({.tool = Containers::Tool::docker, .container = "prod_{host}", .sudo = false});
    named.run({"true"});
    CHECK(named.calls() == "docker[exec][prod_mq-0.mq-nodes.prod][true]\n");
}

TEST_CASE("a node's pod is reached by kubectl, which starts it again by itself", "[runner]")
{
    StandIn const plain({.tool = Containers::Tool::kubectl});
    plain.run({"rabbitmq-queues", "shrink", "rabbit@b"});
    CHECK(plain.calls() ==
          "kubectl[exec][mq-0][--][rabbitmq-queues][-n][rabbit@mq-0.mq-nodes.prod][shrink][rabbit@b]\n");

    StandIn const pod(
        {.tool = Containers::Tool::kubectl, .container = "rabbitmq", .pod = "x-{host}", .name_space = "mq"});
    pod.run({"cat"}, "in");
    CHECK(pod.calls() == "kubectl[-n][mq][exec][-i][x-mq-0.mq-nodes.prod][-c][rabbitmq][--][cat]\n");
    CHECK(pod.act(Act::stop).ends_with("kubectl[-n][mq][delete][pod][x-mq-0.mq-nodes.prod]\n"));
    CHECK(pod.act(Act::kill) == "kubectl[-n][mq][delete][pod][x-mq-0.mq-nodes.prod][--grace-period=1]\n");
    CHECK_THAT(pod.act(Act::start), Contains("[wait][--for=jsonpath={.status.phase}=Running][--timeout=59s]"
                                             "[pod/x-mq-0.mq-nodes.prod]"));
    CHECK(test::error_of([&] { pod.act(Act::pause); }).code() == base::ExitCode::usage);
    CHECK(pod.state() == ProcessState::stopped); // nothing said: there is no such pod, or its container does not run
    CHECK_THAT(pod.calls(), Contains("[--ignore-not-found][-o][jsonpath={.status.containerStatuses"
                                     "[?(@.name==\"rabbitmq\")].state.running.startedAt}]"));
    pod.answer("2026-01-01T00:00:00Z");
    CHECK(pod.state() == ProcessState::running);
}

TEST_CASE("a node in a container logs to its standard output, unless it has a folder for logs", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    docker.answer("a line\n");
    CHECK(docker.read(docker.runner()->places(k_pod_node).log, 5000) == "a line\n");
    CHECK(docker.calls() == "docker[logs][--tail][51][mq-0]\n");
    docker.read("/var/lib/rabbitmq/.erlang.cookie", UINT64_MAX);
    CHECK(docker.calls() == "docker[exec][mq-0][env][LC_ALL=C][cat][--][/var/lib/rabbitmq/.erlang.cookie]\n");
    StandIn const folder({.tool = Containers::Tool::docker, .log_folder = "/logs"});
    CHECK(folder.runner()->places(k_pod_node).log == "/logs/rabbit@mq-0.mq-nodes.prod.log");
}

TEST_CASE("what docker or kubectl fails with is told from what the program in the container says", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    docker.answer("", " * Target node is not running\n", 69);
    CHECK(docker.run({"rabbitmqctl", "status"}).status == 69);
    docker.answer("", "Error response from daemon: No such container: mq-0\n", 1);
    auto const missing = test::error_of([&] { docker.run({"rabbitmqctl", "status"}); });
    CHECK(missing.what() == k_pod_node + ": Error response from daemon: No such container: mq-0");
    CHECK_THAT(missing.hint(), Contains("--runner-container"));
    docker.answer("", "permission denied while trying to connect to the Docker daemon socket\n", 1);
    CHECK(test::error_of([&] { docker.state(); }).code() == base::ExitCode::denied);

    StandIn const pod({.tool = Containers::Tool::kubectl});
    pod.answer("", "Error: no\ncommand terminated with exit code 70\n", 70);
    CHECK(pod.run({"rabbitmqctl", "status"}).errors == "Error: no\n");
    pod.answer("", "Error from server (NotFound): pods \"mq-0\" not found\n", 1);
    CHECK_THAT(test::error_of([&] { pod.run({"true"}); }).hint(), Contains("--runner-namespace"));
    CHECK(test::error_of([&] { pod.runner()->describe("rabbit@-it", Lines{"true"}); }).code() == base::ExitCode::data);
}
