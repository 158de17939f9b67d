#include "base/error.hpp"
#include "base/shell.hpp"
#include "base/stop.hpp"
#include "runner/command_stream.hpp"
#include "runner/container_log.hpp"
#include "runner/container_tool.hpp"
#include "runner/make.hpp"
#include "runner/probes.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"
#include "runner/tool_room.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <deque>
#include <functional>

namespace rmqha::runner {

using base::Error;
using base::ExitCode;

namespace {

constexpr int k_input_lost = 97;

/// Now and then `kubectl exec -i` ends a program's input before it has arrived, and dd would write an empty file. So
/// the program starts only with all of it.
Job with_checked_input(Job job)
{
    auto const script = fmt::format(
        R"sh(in=$(cat; echo .); in=${{in%.}}; [ "$(printf %s "$in" | wc -c)" -eq {} ] || exit {}; printf %s "$in" | "$@")sh",
        job.input.size(), k_input_lost);
    job.argv.insert(job.argv.begin(), {"sh", "-c", script, "sh"});
    return job;
}

/// Nodes in containers of docker, or in pods of Kubernetes.
class ContainerRunner final : public Runner {
public:
    explicit ContainerRunner(Containers const& containers)
        : m_containers(containers),
          m_pods(containers.tool == Containers::Tool::kubectl),
          m_tool(m_pods ? make_kubectl_tool(containers) : make_docker_tool(containers)),
          m_gate(containers.warn)
    {
    }

    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) override
    {
        if (job.is_question) {
            return m_questions.ask(node, m_containers.home, job, [&](Job const& one) { return run(node, one, stop); });
        }
        auto const lack = is_broker_tool(job.argv.at(0)) ? lack_of_memory(node, job.deadline, stop) : "";
        if (lack.empty()) {
            return exec(node, job, stop);
        }
        auto const asked = m_clock.now();
        return m_gate.pass(node, lack, [&] {
            auto later = job; // a person may have taken long to agree
            later.deadline += std::min(m_clock.now() - asked, base::k_never - job.deadline);
            return exec(node, later, stop);
        });
    }

    std::string lack_of_memory(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        return m_gauge.lack_of_memory(node, probe_of(node, deadline, stop), stop);
    }

    void set_consent(Consent const& consent) override { m_gate.set_consent(consent); }

    base::Finished run_offline(std::string const& node, Job const& job, base::Stop const& stop) override
    {
        auto const image = inspect(node, job.deadline, stop).offline_image;
        auto const words = m_tool->offline(node, job, image);
        if (image.empty()) {
            throw Error(ExitCode::unavailable, fmt::format("{}: {} is on no volume", node, m_containers.home),
                        "If the node's data is elsewhere, give its home: --runner-home FOLDER");
        }
        return finish(words, node, job, stop);
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const take = [&](Act one) {
            run_tool(m_tool->act(node, one, deadline - m_clock.now()), node, deadline, stop);
        };
        if (act == Act::start && m_pods) {
            return await(node, "did not start", deadline, stop, [](auto const& now) { return now.started; });
        }
        if (act == Act::kill && m_pods) {
            return kill_in_pod(node, deadline, stop);
        }
        if (act == Act::start || act == Act::pause) {
            return take(act);
        }
        auto const now = inspect(node, deadline, stop);
        if (act != Act::resume && now.container && !now.container->lost_on_stop.empty()) {
            throw Error(ExitCode::no, fmt::format("{}: not stopped: {}", node, now.container->lost_on_stop),
                        base::advice("Deploy the node so that it survives a restart, as the files of `{}` do.",
                                     base::command("rmqha cluster init")));
        }
        if (act == Act::stop && m_pods) {
            return delete_pod(node, deadline, stop);
        }
        if (now.process == ProcessState::paused && act != Act::kill) {
            take(Act::resume); // before a stop too: else it cannot end in order
        }
        if (act != Act::resume) {
            take(act);
        }
    }

    void require_right_to_stop(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        if (m_pods) {
            auto words = m_tool->act(node, Act::stop, {});
            words.insert(words.end(), {"--dry-run=server", "--ignore-not-found"});
            run_tool(words, node, deadline, stop);
        }
    }

    Status status(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto now = inspect(node, deadline, stop);
        if (now.supervision && now.supervision->readiness) {
            auto& readiness = *now.supervision->readiness;
            readiness.status_command = base::shell_command(typed(m_tool->status(node)));
            readiness.reason += now.probed_pod.empty() ? "" : " " + probe_failure(node, now.probed_pod, deadline, stop);
        }
        return {
            .process = now.process, .supervision = now.supervision, .container = now.container, .uptime = now.uptime};
    }

    std::optional<Container> container(std::string const& node, base::TimePoint deadline,
                                       base::Stop const& stop) override
    {
        return inspect(node, deadline, stop).container;
    }

    std::optional<StatefulSet> stateful_set(std::string const& node, base::TimePoint deadline,
                                            base::Stop const& stop) override
    {
        return m_tool->stateful_set(node, [&](Words const& words) { return run_tool(words, node, deadline, stop); });
    }

    std::string zone(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const machine = m_pods ? run_tool(m_tool->inspect(node, "{.spec.nodeName}"), node, deadline, stop) : "";
        return machine.empty() ? "" : run_tool(m_tool->zone_of(machine), node, deadline, stop);
    }

    Platform platform(std::string const& /*node*/) const override
    {
        return m_pods ? Platform::kubernetes : Platform::docker;
    }

    std::string cookie_file(std::string const& node) const override { return places_of(node).cookie; }

    std::string pod(std::string const& node) const override { return m_tool->pod_of(node); }

    Places places(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const now = inspect(node, deadline, stop);
        auto places = places_of(node);
        places.data = now.data.empty() ? places.data : now.data;
        // The file of a container that does not run cannot be read, but its output says why its start has failed.
        if (places.log_is_output && now.process == ProcessState::running) {
            if (auto file = m_log_files.find(node, now.supervision->run, probe_of(node, deadline, stop));
                !file.empty()) {
                places.log = std::move(file);
                places.log_is_output = false;
            }
        }
        return places;
    }

    /// As far as they are known without asking.
    Places places_of(std::string const& node) const
    {
        bool const is_output = m_containers.log_folder.empty();
        return {.log = is_output ? typed(m_tool->logs(node, UINT64_MAX, Log::current))
                                 : fmt::format("{}/{}.log", m_containers.log_folder, node),
                .data = fmt::format("{}/mnesia/{}", m_containers.home, node),
                .cookie = m_containers.home + "/.erlang.cookie",
                .platform = platform(node),
                .log_is_output = is_output,
                .status_command = typed(m_tool->status(node))};
    }

    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, std::uint64_t most) override
    {
        return std::make_unique<ChainedStream>(
            [this, node, path, most](base::TimePoint deadline, base::Stop const& stop) {
                return reading(node, path, most, inspect(node, deadline, stop));
            });
    }

    std::string describe(std::string const& node, std::vector<std::string> const& argv) const override
    {
        auto job = job_of(argv);
        job.input = argv.at(0) == "dd" ? "a file's text" : ""; // it stands at the end of a pipe, which needs -i
        return typed(m_tool->exec(node, addressed(node, job)));
    }

    std::string describe(std::string const& node, Act act) const override
    {
        auto const line = typed(m_tool->act(node, act, k_shown_timeout));
        return act == Act::start && m_pods // kubectl does not wait for a pod that does not exist yet
                   ? fmt::format("until {} | grep -q .; do sleep 2; done; {}",
                                 typed(m_tool->inspect(node, "{.metadata.name}")), line)
                   : line;
    }

    std::string describe_wait_for_ready(std::string const& node) const override
    {
        return m_pods ? fmt::format("until {} | grep -q True; do sleep 2; done",
                                    typed(m_tool->inspect(node, R"({.status.conditions[?(@.type=="Ready")].status})")))
                      : fmt::format("while {} | grep -q starting; do sleep 2; done",
                                    typed(m_tool->inspect(node, "{{with .State.Health}}{{.Status}}{{end}}")));
    }

    std::string describe_offline(std::string const& node, std::vector<std::string> const& argv) const override
    {
        static std::string const placeholder = "IMAGE-OF-THE-CONTAINER";
        auto line = typed(m_tool->offline(node, job_of(argv), placeholder));
        return line.replace(line.find(placeholder), placeholder.size(),
                            fmt::format("\"$({})\"", typed(m_tool->inspect(node, "{{.Image}}"))));
    }

private:
    using Words = ContainerTool::Words;
    using Log = ContainerTool::Log;

    static constexpr auto k_shown_timeout = std::chrono::minutes(5);
    static constexpr auto k_between_inspections = std::chrono::seconds(1);

    static Job job_of(Words argv) { return {.argv = std::move(argv), .input = {}, .deadline = {}}; }

    static Job addressed(std::string const& node, Job job)
    {
        job.argv = asking(node, std::move(job.argv));
        return job;
    }

    Words sudo(Words words) const
    {
        if (m_containers.sudo) {
            words.insert(words.begin(), {"sudo", "-n"});
        }
        return words;
    }

    std::string typed(Words const& words) const { return base::shell_line(sudo(words)); }

    base::Command own_command(Words const& words) const
    {
        base::Command command{.argv = sudo(words)};
        command.own_session = true;
        return command;
    }

    /// Leaves only what the program in the container has said. Throws Error if the tool itself has failed.
    void settle(base::Finished& finished, std::string const& node) const
    {
        if (auto const own = finished.errors.rfind("command terminated with exit code"); own != std::string::npos) {
            finished.errors.erase(own); // kubectl's closing line
        }
        if (auto const failure = m_tool->failure_of(node, finished)) {
            throw Error(*failure);
        }
    }

    base::Finished finish(Words const& words, std::string const& node, Job const& job, base::Stop const& stop) const
    {
        auto command = own_command(words);
        command.input = job.input;
        auto finished = run_as(command, node, job, stop);
        settle(finished, node);
        return finished;
    }

    base::Finished exec(std::string const& node, Job const& job, base::Stop const& stop) const
    {
        if (!m_pods || job.input.empty()) {
            return finish(m_tool->exec(node, addressed(node, job)), node, job, stop);
        }
        constexpr int k_attempts = 5;
        for (int attempt = 0; attempt < k_attempts; ++attempt) {
            auto finished = finish(m_tool->exec(node, with_checked_input(addressed(node, job))), node, job, stop);
            if (finished.status != k_input_lost) {
                return finished;
            }
        }
        throw Error(ExitCode::unavailable, fmt::format("{}: kubectl exec does not pass on its standard input", node),
                    "The program was not run. Check the connection to Kubernetes, and try again.");
    }

    std::string run_tool(Words const& words, std::string const& node, base::TimePoint deadline,
                         base::Stop const& stop) const
    {
        auto finished = finish(words, node, {.argv = words, .input = {}, .deadline = deadline}, stop);
        require_success(finished, node, words, typed(words));
        return std::move(finished.output);
    }

    Inspection inspect(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const
    {
        return m_tool->inspection_of(node, run_tool(m_tool->inspect(node, {}), node, deadline, stop));
    }

    std::string probe_failure(std::string const& node, std::string const& pod, base::TimePoint deadline,
                              base::Stop const& stop) const
    {
        try {
            return last_probe_failure(run_tool(m_tool->probe_events(pod), node, deadline, stop));
        } catch (Error const& error) {
            return error.code() == ExitCode::denied ? "has not passed; to say why, rmqha needs the right to list events"
                                                    : "has not passed; the pod's events could not be read";
        }
    }

    ContainerProbe probe_of(std::string const& node, base::TimePoint deadline, base::Stop const& stop) const
    {
        return {.inspect = [&, deadline] { return inspect(node, deadline, stop); },
                .exec =
                    [&, deadline](Words argv) {
                        return exec(node, {.argv = std::move(argv), .input = {}, .deadline = deadline}, stop);
                    },
                .output =
                    [&, deadline](std::uint64_t most) {
                        return run_tool(m_tool->logs(node, most, Log::current), node, deadline, stop);
                    }};
    }

    void await(std::string const& node, char const* otherwise, base::TimePoint deadline, base::Stop const& stop,
               std::function<bool(Inspection const&)> const& reached)
    {
        while (!reached(inspect(node, deadline, stop))) {
            if (m_clock.now() + 2 * k_between_inspections >= deadline) {
                throw Error(ExitCode::timeout, fmt::format("{}: its pod {} in time", node, otherwise),
                            "See why: " + typed(m_tool->status(node)));
            }
            m_clock.sleep_until(m_clock.now() + k_between_inspections, stop);
        }
    }

    /// kubectl's own wait can miss that the pod is gone, if one of the same name replaces it at once.
    void delete_pod(std::string const& node, base::TimePoint deadline, base::Stop const& stop)
    {
        auto words = m_tool->act(node, Act::stop, {});
        words.emplace_back("--wait=false");
        run_tool(words, node, deadline, stop);
        await(node, "did not stop", deadline, stop, [](auto const& now) { return !now.terminating; });
    }

    /// The command ends with the container, so its exit status says nothing.
    void kill_in_pod(std::string const& node, base::TimePoint deadline, base::Stop const& stop)
    {
        auto const before = inspect(node, deadline, stop);
        auto const words = m_tool->act(node, Act::kill, {});
        finish(words, node, {.argv = words, .input = {}, .deadline = deadline}, stop);
        auto const run_of = [](Inspection const& one) { return one.supervision.value_or(Supervision{}).run; };
        await(node, "was not killed", deadline, stop,
              [&](auto const& now) { return now.process == ProcessState::stopped || run_of(now) != run_of(before); });
    }

    std::deque<ChainedStream::Part> reading(std::string const& node, std::string const& path, std::uint64_t most,
                                            Inspection const& now) const
    {
        auto const checked = [this, node, path](base::Finished& finished) {
            settle(finished, node);
            require_read(finished, node, path);
        };
        if (auto const where = places_of(node); where.log_is_output && path == where.log) {
            std::deque<ChainedStream::Part> parts{{own_command(m_tool->logs(node, most, Log::current)), checked}};
            if (now.has_previous_log) { // the kubelet may have deleted it, which is no failure
                parts.push_front({own_command(m_tool->logs(node, most, Log::previous)), [](base::Finished&) {}});
            }
            return parts;
        }
        auto const job = job_of(in_english(tail_of(path, most)));
        bool const offline = now.process != ProcessState::running && !now.offline_image.empty() &&
                             (is_within(path, m_containers.home) || path.starts_with(now.data));
        return {
            {own_command(offline ? m_tool->offline(node, job, now.offline_image) : m_tool->exec(node, job)), checked}};
    }

    Containers const m_containers;
    bool const m_pods;
    std::unique_ptr<ContainerTool> const m_tool;
    base::SystemClock m_clock;
    Questions m_questions;
    ToolGate m_gate;
    MemoryGauge m_gauge;
    LogFileFinder m_log_files;
};

} // namespace

std::unique_ptr<Runner> make_container_runner(Containers const& containers)
{
    return std::make_unique<ContainerRunner>(containers);
}

} // namespace rmqha::runner
