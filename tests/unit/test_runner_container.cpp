#include "base/file.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "orchestrator/facts.hpp"
#include "runner/make.hpp"
#include "runner/restart.hpp"
#include "runner/tool.hpp"
#include "runner/tool_room.hpp"
#include "support/catch.hpp"
#include "support/error_of.hpp"
#include "support/temporary_folder.hpp"
#include "support/variable.hpp"

#include <fmt/format.h>

#include <sstream>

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
                        "case \"$*\" in *inspect*|*'get pod'*) [ -f state ] && cat state && exit 0;; esac\n"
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
    /// What docker inspect or kubectl get pod prints.
    void describe(std::string const& json) const { base::write_file(m_folder / "state", json); }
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
        auto const reading = runner();
        auto const stream = reading->read(k_pod_node, path, most);
        std::string text;
        for (auto block = stream->next(deadline(), m_stop); !block.empty(); block = stream->next(deadline(), m_stop)) {
            text += block;
        }
        return text;
    }
    base::Finished run_offline(Lines argv) const
    {
        return runner()->run_offline(k_pod_node, {.argv = std::move(argv), .input = {}, .deadline = deadline()},
                                     m_stop);
    }
    runner::Container container() const { return runner()->container(k_pod_node, deadline(), m_stop).value(); }
    runner::Supervision supervision() const
    {
        return runner()->status(k_pod_node, deadline(), m_stop).supervision.value();
    }
    runner::Places places() const { return runner()->places(k_pod_node, deadline(), m_stop); }
    std::unique_ptr<runner::Runner> runner() const { return runner::make_container_runner(m_containers); }

private:
    static base::TimePoint deadline() { return std::chrono::steady_clock::now() + 1min; }

    Containers m_containers;
    test::TemporaryFolder m_folder;
    test::Variable const m_path{"PATH", m_folder.path().string() + ":" + base::environment("PATH").value_or("/bin")};
    base::Stop m_stop;
};

std::string docker_state(std::string const& status, std::string const& more = R"("RestartCount": 0)")
{
    return fmt::format(R"([{{"Image": "sha256:1", "State": {{"Status": "{}"}},
                             "Mounts": [{{"Destination": "/var/lib/rabbitmq"}}], {}}}])",
                       status, more);
}

/// A pod whose sidecar runs, and comes first among the statuses.
struct PodText {
    std::string status = R"("state": {"running": {}})";
    std::string spec = R"("image": "rabbitmq")";
    std::string volume = R"("persistentVolumeClaim": {"claimName": "data-mq-0"})";
    std::string metadata = R"("ownerReferences": [{"kind": "StatefulSet"}])";

    std::string json() const
    {
        return fmt::format(R"({{"metadata": {{{}}},
            "spec": {{"containers": [{{"name": "rabbitmq", {}, "volumeMounts": [
                                        {{"name": "data", "mountPath": "/var/lib/rabbitmq/mnesia"}},
                                        {{"name": "home", "mountPath": "/var/lib/rabbitmq/"}}]}}, {{"name": "istio"}}],
                      "volumes": [{{"name": "home", "emptyDir": {{}}}}, {{"name": "data", {}}}]}},
            "status": {{"containerStatuses": [{{"name": "istio", "state": {{"running": {{}}}}}},
                                              {{"name": "rabbitmq", {}}}]}}}})",
                           metadata, spec, volume, status);
    }
};

constexpr auto* k_crash_loop =
    R"("restartCount": 3, "state": {"waiting": {"reason": "CrashLoopBackOff"}},
       "lastState": {"terminated": {"reason": "OOMKilled", "exitCode": 137}})";

} // namespace

TEST_CASE("a node's container is reached by docker, without a shell", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    docker.describe(docker_state("running"));
    CHECK(docker.run({"rabbitmqctl", "eval", "(id) 'x'; *"}).status == 0);
    CHECK(docker.calls() == "docker[container][inspect][mq-0]\n"
                            "docker[exec][mq-0][rabbitmqctl][-n][rabbit@mq-0.mq-nodes.prod][eval][(id) 'x'; *]\n");
    // The shell that passes Debian's wrapper by gets the words as its arguments, and reads none of them.
    CHECK(docker.run({"rabbitmqctl", "eval", "$(id)"}).status == 0);
    CHECK(docker.calls().ends_with("[sh][rabbitmqctl][-n][rabbit@mq-0.mq-nodes.prod][eval][$(id)]\n"));
    CHECK(docker.run({"dd", "of=a b"}, "secret").output == "secret");
    CHECK(docker.calls() == "docker[exec][-i][mq-0][dd][of=a b]\n");
    CHECK(docker.act(Act::start) == "docker[start][mq-0]\n");
    CHECK(docker.act(Act::pause) == "docker[pause][mq-0]\n");

    docker.describe(docker_state("running"));
    CHECK(docker.state() == ProcessState::running);
    CHECK(docker.calls() == "docker[container][inspect][mq-0]\n");
    CHECK(docker.act(Act::kill).ends_with("docker[kill][mq-0]\n"));
    CHECK_THAT(docker.act(Act::stop), Contains("docker[stop][-t][59][mq-0]\n"));
    CHECK_THAT(docker.act(Act::resume), !Contains("unpause"));
    docker.describe(docker_state("paused"));
    CHECK(docker.state() == ProcessState::paused);
    docker.calls();
    CHECK_THAT(docker.act(Act::stop), Contains("docker[unpause][mq-0]\ndocker[stop]"));
    docker.describe(docker_state("exited"));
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
          "kubectl[get][pod][mq-0][--ignore-not-found][-o][json]\n"
          "kubectl[exec][mq-0][--][rabbitmq-queues][-n][rabbit@mq-0.mq-nodes.prod][shrink][rabbit@b]\n");

    StandIn const pod(
        {.tool = Containers::Tool::kubectl, .container = "rabbitmq", .pod = "x-{host}", .name_space = "mq"});
    pod.run({"cat"}, "in");
    CHECK_THAT(pod.calls(),
               Catch::StartsWith("kubectl[-n][mq][exec][-i][x-mq-0.mq-nodes.prod][-c][rabbitmq][--][sh]") &&
                   Catch::EndsWith("[cat]\n"));
    CHECK(pod.state() == ProcessState::stopped); // nothing said: there is no such pod
    CHECK_THAT(pod.calls(), Contains("[get][pod][x-mq-0.mq-nodes.prod][--ignore-not-found][-o][json]"));
    pod.describe(PodText{}.json());
    CHECK(pod.state() == ProcessState::running);
    CHECK_THAT(pod.act(Act::stop),
               Catch::EndsWith("kubectl[-n][mq][delete][pod][x-mq-0.mq-nodes.prod][--wait=false]\n"
                               "kubectl[-n][mq][get][pod][x-mq-0.mq-nodes.prod][--ignore-not-found][-o][json]\n"));
    CHECK_THAT(pod.act(Act::start), Contains("[get][pod]") && !Contains("[wait]"));
    CHECK(test::error_of([&] { pod.act(Act::pause); }).code() == base::ExitCode::usage);
    CHECK(test::error_of([&] { pod.run_offline({"mv", "a", "b"}); }).code() == base::ExitCode::usage);
    pod.describe(PodText{.status = k_crash_loop}.json());
    CHECK_THAT(pod.act(Act::kill), Contains("[eval][erlang:halt(") && !Contains("[delete]"));
}

TEST_CASE("a program in a pod runs only with all its input, which kubectl may lose", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    test::TemporaryFolder const folder;
    test::Variable const path{"PATH", folder.path().string() + ":" + base::environment("PATH").value_or("/bin")};
    auto const install = [&](std::string const& middle) {
        base::write_file(folder / "kubectl", "#!/bin/sh\nshift 4\n" + middle + "\nexec \"$@\"\n", 0700);
    };
    install(R"([ -e "$0.ran" ] || exec </dev/null; : >"$0.ran")");
    CHECK(pod.run({"cat"}, "gr\u00fcn\n\n").output == "gr\u00fcn\n\n");
    install("exec </dev/null");
    CHECK_THROWS_WITH(pod.run({"cat"}, "text"), Contains("does not pass on its standard input"));
    CHECK_THAT(pod.runner()->describe(k_pod_node, Lines{"dd", "of=file"}), Contains("exec -i "));
}

TEST_CASE("a pod that does not exist yet, or is being deleted, has not started", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    auto const start = [&] {
        pod.runner()->act(k_pod_node, Act::start, std::chrono::steady_clock::now() + 2s, base::Stop());
    };
    CHECK(test::error_of(start).code() == base::ExitCode::timeout);
    pod.describe(PodText{.metadata = R"("deletionTimestamp": "2026-01-01T00:00:00Z")"}.json());
    CHECK(test::error_of(start).code() == base::ExitCode::timeout);
    CHECK_THAT(pod.runner()->describe(k_pod_node, Act::start), Contains("until kubectl get pod mq-0 "));
}

TEST_CASE("a pod that is being deleted has not stopped, and one that is gone or replaced has", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    auto const stop = [&] {
        pod.runner()->act(k_pod_node, Act::stop, std::chrono::steady_clock::now() + 2s, base::Stop());
    };
    CHECK_NOTHROW(pod.act(Act::stop));
    PodText text;
    pod.describe(text.json());
    CHECK_NOTHROW(pod.act(Act::stop));
    text.metadata += R"(, "deletionTimestamp": "2026-01-01T00:00:00Z")";
    pod.describe(text.json());
    CHECK(test::error_of(stop).code() == base::ExitCode::timeout);
    CHECK(pod.runner()->describe(k_pod_node, Act::stop) == "kubectl delete pod mq-0"); // a script must wait too
}

TEST_CASE("the context of docker or kubectl is named in every command", "[runner]")
{
    for (auto const tool : {Containers::Tool::docker, Containers::Tool::kubectl}) {
        StandIn const pinned({.tool = tool, .context = "staging"});
        pinned.describe(tool == Containers::Tool::docker ? docker_state("running") : PodText{}.json());
        pinned.answer("[info]");
        pinned.run({"true"});
        pinned.read(pinned.runner()->places(k_pod_node, base::k_never, base::Stop()).log, 100);
        std::istringstream calls(pinned.act(Act::stop));
        int count = 0;
        for (std::string call; std::getline(calls, call); ++count) {
            CHECK_THAT(call, Contains("[--context][staging]"));
        }
        CHECK(count == (tool == Containers::Tool::docker ? 7 : 8));
    }
}

TEST_CASE("of a pod, the broker's container counts: its restarts, hook, probe and volume", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl, .name_space = "prod"});
    pod.describe(PodText{.status = k_crash_loop}.json());
    CHECK(pod.state() == ProcessState::stopped); // though its sidecar runs
    auto const crashing = pod.container();
    CHECK((pod.supervision().backing_off && pod.supervision().out_of_memory));
    CHECK(to_text(pod.supervision()) ==
          "Kubernetes: CrashLoopBackOff; its last run ended with exit status 137; restarted 3 times");
    CHECK((!crashing.drains_on_stop && !crashing.restarts_when_drained && crashing.lost_on_stop.empty()));
    CHECK(crashing.discard_data == Lines{"kubectl -n prod delete pvc data-mq-0 --wait=false",
                                         "kubectl -n prod delete pod mq-0 --grace-period=1"});

    auto const with = [&](std::string const& spec) {
        pod.describe(PodText{.spec = spec}.json());
        return pod.container();
    };
    CHECK(with(R"("lifecycle": {"preStop": {"exec": {"command": ["sh", "-c", "rabbitmq-upgrade drain -t 9"]}}})")
              .drains_on_stop);
    CHECK_FALSE(with(R"("lifecycle": {"preStop": {"exec": {"command": ["rabbitmqctl", "stop"]}}})").drains_on_stop);
    CHECK(with(R"("livenessProbe": {"exec": {"command": ["curl", "127.0.0.1:15672"]}})").restarts_when_drained);
    CHECK_FALSE(with(R"("livenessProbe": {"tcpSocket": {"port": 25672}})").restarts_when_drained);
}

TEST_CASE("a container's memory limit is read, and a host name that Docker has made up", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    pod.describe(PodText{}.json());
    CHECK_FALSE(pod.container().memory_limit);
    auto const [quantity, bytes] = GENERATE(table<std::string, std::uint64_t>(
        {{"2Gi", 2ULL << 30U}, {"1500M", 1'500'000'000}, {"1.5Gi", 3ULL << 29U}, {"1000000", 1'000'000}}));
    pod.describe(PodText{.spec = R"("resources": {"limits": {"memory": ")" + quantity + "\"}}"}.json());
    CHECK(pod.container().memory_limit == bytes);
    CHECK(pod.supervision().memory_limit == bytes);

    StandIn const docker({.tool = Containers::Tool::docker});
    auto const with = [&](std::string const& config) {
        docker.describe(docker_state(
            "running", R"("Id": "0123456789abcdef", "HostConfig": {"Memory": 4096}, "Config": {)" + config + "}"));
        return docker.container();
    };
    CHECK(with(R"("Hostname": "0123456789ab")").random_host_name == "0123456789ab");
    CHECK(with(R"("Hostname": "rabbitmq-one")").random_host_name.empty());
    CHECK(
        with(R"("Hostname": "0123456789ab", "Env": ["RABBITMQ_NODENAME=rabbit@localhost"])").random_host_name.empty());
    CHECK(with("").memory_limit == 4096U);
    CHECK(docker.supervision().memory_limit == 4096U);
}

TEST_CASE("a container's variables say where its data is, and so which claim has it", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl, .home = "/opt/bitnami/rabbitmq/.rabbitmq"});
    pod.describe(PodText{.spec = R"j("env": [{"name": "N", "value": "rabbit@x"},
                                     {"name": "RABBITMQ_MNESIA_DIR", "value": "/var/lib/rabbitmq/mnesia/$(N)"}])j"}
                     .json());
    CHECK(pod.places().data == "/var/lib/rabbitmq/mnesia/rabbit@x");
    CHECK_THAT(pod.container().discard_data.at(0), Contains("delete pvc data-mq-0"));

    StandIn const docker({.tool = Containers::Tool::docker});
    docker.describe(docker_state("running", R"("Config": {"Env": ["RABBITMQ_MNESIA_BASE=/data"]})"));
    CHECK(docker.places().data == "/data/" + k_pod_node);
}

TEST_CASE("a pod that is not ready names its probe and how that last failed, but no password", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    auto const readiness = [&](std::string const& started) {
        pod.describe(PodText{.status = R"("state": {"running": {"startedAt": ")" + started + "\"}}",
                             .spec = R"("readinessProbe": {"initialDelaySeconds": 60,
                                        "exec": {"command": ["sh", "-ec", "curl -u admin:secret localhost"]}})",
                             .metadata = R"("name": "mq-0", "uid": "7")"}
                         .json());
        return pod.supervision().readiness.value();
    };
    auto const young = readiness(base::format_time(std::chrono::system_clock::now() + 1h));
    CHECK((!young.is_ready && young.is_early && young.is_enforced));
    CHECK_THAT(young.reason, Contains("its readiness probe (curl) has not passed yet") && Contains("from 60s"));

    pod.answer(R"({"items": [{"message": "Readiness probe failed: 0%\ncurl: (22) 401", "lastTimestamp": "2"},
                             {"message": "Readiness probe failed: refused", "lastTimestamp": "1"},
                             {"message": "Liveness probe failed: other", "lastTimestamp": "3"}]})");
    CHECK(readiness("2020-01-01").reason ==
          "pod mq-0 is not ready: its readiness probe (curl) last failed with: curl: (22) 401");
    CHECK_THAT(pod.calls(), Contains("involvedObject.uid=7"));
    pod.answer(R"({"items": [{"message": "Readiness probe failed: command timed out: curl -u admin:secret"}]})");
    CHECK_THAT(readiness("2020-01-01").reason, Catch::EndsWith("(curl) has timed out"));
    pod.answer("", "Error from server (Forbidden)", 1);
    CHECK_THAT(readiness("2020-01-01").reason, Contains("the right to list events"));
}

TEST_CASE("a container's health check is its readiness, if it has one", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    auto const health = [&](std::string const& status) {
        docker.describe(R"([{"Config": {"Healthcheck": {"Test": ["CMD-SHELL", "rabbitmq-diagnostics -q ping"]}},
            "State": {"Status": "running", "Health": {"Log": [{"Output": "Error: no node"}], "Status": ")" +
                        status + "\"}}}]");
        return docker.supervision().readiness;
    };
    CHECK_FALSE(health(""));
    auto const healthy = health("healthy").value();
    auto const starting = health("starting").value();
    auto const unhealthy = health("unhealthy").value();
    CHECK((healthy.is_ready && starting.is_early && !unhealthy.is_enforced));
    CHECK_THAT(unhealthy.reason, Contains("(rabbitmq-diagnostics ping) last failed with: no node"));
    CHECK(runner::is_check_broken({unhealthy, unhealthy}));
    CHECK_FALSE(runner::is_check_broken({unhealthy, healthy}));
    CHECK_FALSE(runner::is_check_broken({unhealthy, starting}));
}

TEST_CASE("a tool starts in a full container only with consent, and not after one was killed", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    pod.describe(PodText{.spec = R"("resources": {"limits": {"memory": "384Mi"}})"}.json());
    auto const runner = pod.runner();
    auto const starts = [&](std::string const& node) {
        pod.calls();
        try {
            runner->run(node, {.argv = {"rabbitmqctl", "status"}, .input = {}, .deadline = base::k_never},
                        base::Stop());
        } catch (runner::NoRoom const&) { // the calls show it
        }
        return pod.calls().ends_with("[status]\n");
    };
    auto const [little, much] = GENERATE(table<std::string, std::string>(
        {{"total_cache 300000000\ntotal_rss 100000000\n", "total_rss 300000000\ntotal_shmem 40000000\n"},
         {"anon 100000000\nfile 300000000\n", "anon 300000000\nshmem 40000000\n"},
         {"VmRSS:\t 100000 kB\n", "VmRSS:\t 300000 kB\nVmRSS:\t 40000 kB\n"},
         {"anon 1\n", "nothing known"}}));
    pod.answer(little);
    CHECK(starts("rabbit@a"));
    pod.answer(much);
    CHECK_FALSE(starts("rabbit@a"));
    CHECK(pod.run({"cat", "file"}).status == 0);
    runner->set_consent([](auto const& node, auto const& /*lack*/) { return node != "rabbit@b"; });
    CHECK_FALSE(starts("rabbit@b"));
    pod.answer(much, "", 137);
    CHECK(starts("rabbit@a"));
    CHECK_FALSE(starts("rabbit@c"));
}

TEST_CASE("a probe that runs a tool needs room as well", "[runner]")
{
    constexpr std::uint64_t k_mib = 1U << 20U;
    CHECK(runner::lack_of_memory_in({.memory_limit = 384 * k_mib}, 250 * k_mib).empty());
    CHECK_THAT(runner::lack_of_memory_in({.memory_limit = 384 * k_mib, .probes_run_tools = true}, 250 * k_mib),
               Contains("its probe"));
}

TEST_CASE("the right to delete a pod is tried before a restart begins", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    pod.answer("", "Error from server (Forbidden)", 1);
    CHECK(test::error_of([&] { require_restartable(*pod.runner(), k_pod_node, base::k_never, base::Stop()); }).code() ==
          base::ExitCode::denied);
    CHECK_THAT(pod.calls(), Contains("[delete][pod][mq-0][--dry-run=server]"));
}

TEST_CASE("without the right to read it, the StatefulSet is a gap", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    auto const collected = [&] {
        return orchestrator::collect(*pod.runner(), {k_pod_node}, orchestrator::Depth::set, base::k_never,
                                     base::Stop());
    };
    CHECK((!collected().set && collected().gap.empty())); // the pod belongs to none
    pod.answer("", "Error from server (Forbidden): statefulsets.apps \"mq\" is forbidden", 1);
    CHECK_THAT(collected().gap, Catch::Contains("is forbidden"));
}

TEST_CASE("a container or pod that would be lost by a stop is not stopped", "[runner]")
{
    auto const refusal = [](Containers::Tool tool, std::string const& state) {
        StandIn const stand_in({.tool = tool});
        stand_in.describe(state);
        auto const error = test::error_of([&] { stand_in.act(Act::stop); });
        CHECK_THAT(stand_in.calls(), !Contains("[stop]") && !Contains("[delete]"));
        return std::string(error.what());
    };
    CHECK_THAT(refusal(Containers::Tool::docker, docker_state("running", R"("HostConfig": {"AutoRemove": true})")),
               Contains("--rm"));
    CHECK_THAT(refusal(Containers::Tool::kubectl, PodText{.volume = R"("emptyDir": {})"}.json()),
               Contains("temporary volume"));
    CHECK_THAT(refusal(Containers::Tool::kubectl, PodText{.metadata = ""}.json()), Contains("no controller"));
}

TEST_CASE("the files of a stopped container are reached through a temporary one", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    docker.describe(docker_state("restarting", R"("RestartCount": 2)"));
    CHECK((docker.supervision().backing_off && docker.supervision().restarts == 2));
    docker.run_offline({"mv", "a", "b"});
    CHECK(docker.calls().ends_with("[--volumes-from][mq-0][--entrypoint][mv][sha256:1][a][b]\n"));
    docker.read("/var/lib/rabbitmq/.erlang.cookie", UINT64_MAX);
    CHECK_THAT(docker.calls(), Contains("[--volumes-from][mq-0][--entrypoint][env][sha256:1][LC_ALL=C][cat]"));
    CHECK(docker.runner()
              ->describe_offline(k_pod_node, {"mv", "a", "b"})
              .ends_with(R"sh(--entrypoint mv "$(docker container inspect -f '{{.Image}}' mq-0)" a b)sh"));

    StandIn const elsewhere({.tool = Containers::Tool::docker, .home = "/var/lib/rabbitmq2"});
    elsewhere.describe(docker_state("exited"));
    CHECK_THAT(test::error_of([&] { elsewhere.run_offline({"true"}); }).what(), Contains("is on no volume"));
}

TEST_CASE("the log of a restarted pod begins with that of its previous container", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    auto const log = pod.runner()->places(k_pod_node, base::k_never, base::Stop()).log;
    pod.answer("cut off");
    pod.describe(PodText{.status = R"("restartCount": 1, "state": {"running": {}})"}.json());
    CHECK(pod.read(log, UINT64_MAX) == "cut off\ncut off");
    CHECK(pod.calls().ends_with("kubectl[logs][--previous][mq-0]\nkubectl[logs][mq-0]\n"));
    for (auto const& once : {PodText{}, PodText{.status = k_crash_loop}}) {
        pod.describe(once.json());
        CHECK(pod.read(log, UINT64_MAX) == "cut off");
    }
}

TEST_CASE("a node in a container logs to its standard output, unless it has a folder for logs", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    docker.describe(docker_state("running"));
    docker.answer("[info] a line\n");
    CHECK(docker.read(docker.runner()->places(k_pod_node, base::k_never, base::Stop()).log, 5000) == "[info] a line\n");
    CHECK(docker.calls().ends_with("docker[logs][--tail][51][mq-0]\n"));
    docker.read("/var/lib/rabbitmq/.erlang.cookie", UINT64_MAX);
    CHECK(docker.calls().ends_with("docker[exec][mq-0][env][LC_ALL=C][cat][--][/var/lib/rabbitmq/.erlang.cookie]\n"));
    StandIn const folder({.tool = Containers::Tool::docker, .log_folder = "/logs"});
    folder.describe(docker_state("running"));
    CHECK(folder.runner()->places(k_pod_node, base::k_never, base::Stop()).log ==
          "/logs/rabbit@mq-0.mq-nodes.prod.log");
}

TEST_CASE("a running container logs to the file that its banner names, unless its output has the log", "[runner]")
{
    StandIn const pod({.tool = Containers::Tool::kubectl});
    std::string const banner =
        "\n  Logs: /log/a_upgrade.log\n        /log/a.log\n        <stdout>\n\n  Config file(s): /a\n";
    pod.describe(PodText{}.json());
    pod.answer(banner);
    CHECK(pod.places().log == "/log/a.log");
    CHECK_FALSE(pod.places().log_is_output);
    for (auto const& output :
         Lines{banner + "2026-01-01 [info] <0.1.0> node", "\n  Logs: <stdout>\n\n  Config file(s):\n/a"}) {
        pod.answer(output);
        CHECK(pod.places().log_is_output);
    }
    pod.answer(""); // no banner yet, and the usual file exists
    CHECK(pod.places().log == "/var/log/rabbitmq/" + k_pod_node + ".log");
    pod.describe(PodText{.status = k_crash_loop}.json());
    CHECK(pod.places().log_is_output);
}

TEST_CASE("what docker or kubectl fails with is told from what the program in the container says", "[runner]")
{
    StandIn const docker({.tool = Containers::Tool::docker});
    docker.answer("", " * Target node is not running\n", 69);
    CHECK(docker.run({"program"}).status == 69);
    docker.answer("", "Error response from daemon: No such container: mq-0\n", 1);
    auto const missing = test::error_of([&] { docker.run({"program"}); });
    CHECK(missing.what() == k_pod_node + ": Error response from daemon: No such container: mq-0");
    CHECK_THAT(missing.hint().text(), Contains("--runner-container"));
    docker.answer("", "permission denied while trying to connect to the Docker daemon socket\n", 1);
    CHECK(test::error_of([&] { docker.state(); }).code() == base::ExitCode::denied);

    StandIn const pod({.tool = Containers::Tool::kubectl});
    pod.answer("", "Error: no\ncommand terminated with exit code 70\n", 70);
    CHECK(pod.run({"program"}).errors == "Error: no\n");
    pod.describe(PodText{}.json());
    pod.answer("", "cat: /a: No such file or directory\ncommand terminated with exit code 1\n", 1);
    CHECK(test::error_of([&] { pod.read("/a", UINT64_MAX); }).code() == base::ExitCode::data);
    pod.answer("", "Error from server (NotFound): pods \"mq-0\" not found\n", 1);
    CHECK_THAT(test::error_of([&] { pod.run({"true"}); }).hint().text(), Contains("--runner-namespace"));
    CHECK(test::error_of([&] { pod.runner()->describe("rabbit@-it", Lines{"true"}); }).code() == base::ExitCode::data);
}
