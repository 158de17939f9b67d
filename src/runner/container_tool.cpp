#include "runner/container_tool.hpp"

#include "base/error.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <stdexcept>

namespace rmqha::runner {
namespace {

using base::Error;
using base::ExitCode;
using Words = ContainerTool::Words;

/// "mq-0" for the node rabbit@mq-0.mq-nodes.default, unless the user has a name or a pattern for it.
std::string container_name(std::string const& pattern, std::string const& node)
{
    auto const host = node.substr(node.find('@') + 1);
    auto name = pattern.empty() ? host.substr(0, host.find('.')) : words_for({pattern}, node).front();
    if (name.empty() || name.starts_with('-')) { // the tool would take it for an option, and a broker may have named it
        throw Error(ExitCode::data, fmt::format("{}: \"{}\" is not the name of a container or pod", node, name),
                    "Name it: --runner-container, --runner-pod");
    }
    return name;
}

std::int64_t whole_seconds(base::Duration time)
{
    return std::max<std::int64_t>(1, std::chrono::floor<std::chrono::seconds>(time).count());
}

void append(Words& words, Words const& more)
{
    words.insert(words.end(), more.begin(), more.end());
}

/// All when there is no limit.
Words last_lines(std::uint64_t most)
{
    constexpr std::uint64_t k_line = 100; // bytes, about
    return most == UINT64_MAX ? Words{} : Words{"--tail", std::to_string(most / k_line + 1)};
}

struct Trouble {
    std::string_view said;
    ExitCode code;
    char const* hint;
};

/// The line that the tool wrote about itself, if there is one.
std::optional<Error> error_by(std::string const& node, base::Finished const& finished,
                              std::initializer_list<Trouble> troubles)
{
    auto const& errors = finished.errors; // the tool's, and those of the program in the container
    for (auto const& trouble : troubles) {
        auto const found = finished.status == 0 ? std::string::npos : errors.find(trouble.said);
        if (found != std::string::npos) {
            return Error(trouble.code,
                         fmt::format("{}: {}", node, last_line(errors.substr(0, errors.find('\n', found)))),
                         trouble.hint);
        }
    }
    return std::nullopt;
}

class Docker final : public ContainerTool {
public:
    explicit Docker(Containers containers) : m_names(std::move(containers)) {}

    Words exec(std::string const& node, Words const& argv, bool reads) const override
    {
        Words words{"docker", "exec"};
        if (reads) {
            words.emplace_back("-i");
        }
        words.push_back(container(node));
        append(words, argv);
        return words;
    }

    Words act(std::string const& node, Act act, base::Duration patience) const override
    {
        switch (act) {
        case Act::start:
            return about("start", node);
        case Act::stop: // else it is killed after 10 s
            return {"docker", "stop", "-t", std::to_string(whole_seconds(patience)), container(node)};
        case Act::kill:
            return about("kill", node);
        case Act::pause:
            return about("pause", node);
        case Act::resume:
            return about("unpause", node);
        }
        throw std::logic_error("no such act");
    }

    Words state(std::string const& node) const override
    {
        return {"docker", "inspect", "--format", "{{.State.Status}}", container(node)};
    }

    ProcessState state_of(std::string_view output) const override
    {
        return output.starts_with("running")  ? ProcessState::running
               : output.starts_with("paused") ? ProcessState::paused
                                              : ProcessState::stopped; // created, restarting, exited, dead
    }

    Words logs(std::string const& node, std::uint64_t most) const override
    {
        Words words{"docker", "logs"};
        append(words, last_lines(most));
        words.push_back(container(node));
        return words;
    }

    std::optional<Error> failure_of(std::string const& node, base::Finished const& finished) const override
    {
        static constexpr auto* k_name = "See the container: docker ps -a. Another name: --runner-container NAME";
        return error_by(node, finished,
                        {{"permission denied while trying to connect", ExitCode::denied,
                          "Run this as a user who may use docker, or by sudo: --runner-sudo."},
                         {"Cannot connect to the Docker daemon", ExitCode::unavailable,
                          "Start docker, or name its host: DOCKER_HOST."},
                         {"Error response from daemon", ExitCode::unavailable, k_name},
                         {"o such object", ExitCode::unavailable, k_name},
                         {"OCI runtime exec failed", ExitCode::unavailable, k_name}});
    }

private:
    std::string container(std::string const& node) const { return container_name(m_names.container, node); }
    Words about(char const* command, std::string const& node) const { return {"docker", command, container(node)}; }

    Containers const m_names;
};

/// Kubernetes itself starts a pod again that was deleted.
class Kubectl final : public ContainerTool {
public:
    explicit Kubectl(Containers containers) : m_names(std::move(containers)) {}

    Words exec(std::string const& node, Words const& argv, bool reads) const override
    {
        auto words = kubectl({"exec"});
        if (reads) {
            words.emplace_back("-i");
        }
        append(words, in_pod(node));
        words.emplace_back("--");
        append(words, argv);
        return words;
    }

    Words act(std::string const& node, Act act, base::Duration patience) const override
    {
        switch (act) {
        case Act::start:
            return kubectl({"wait", "--for=jsonpath={.status.phase}=Running",
                            fmt::format("--timeout={}s", whole_seconds(patience)), "pod/" + pod(node)});
        case Act::stop:
            return kubectl({"delete", "pod", pod(node)});
        case Act::kill:
            return kubectl({"delete", "pod", pod(node), "--grace-period=1"});
        case Act::pause:
        case Act::resume:
            throw Error(ExitCode::usage, fmt::format("{}: Kubernetes cannot pause a pod", node),
                        "Stop or kill the node instead.");
        }
        throw std::logic_error("no such act");
    }

    Words state(std::string const& node) const override
    {
        auto const which = m_names.container.empty()
                               ? std::string("0")
                               : fmt::format("?(@.name==\"{}\")", container_name(m_names.container, node));
        return kubectl({"get", "pod", pod(node), "--ignore-not-found", "-o",
                        fmt::format("jsonpath={{.status.containerStatuses[{}].state.running.startedAt}}", which)});
    }

    ProcessState state_of(std::string_view output) const override
    {
        return output.empty() ? ProcessState::stopped : ProcessState::running;
    }

    Words logs(std::string const& node, std::uint64_t most) const override
    {
        auto words = kubectl({"logs"});
        append(words, last_lines(most));
        append(words, in_pod(node));
        return words;
    }

    std::optional<Error> failure_of(std::string const& node, base::Finished const& finished) const override
    {
        static constexpr auto* k_reach = "Make sure that this works: kubectl get pods";
        static constexpr auto* k_login = "Log in to the Kubernetes cluster first: kubectl get pods";
        static constexpr auto* k_container = "Name the container that RabbitMQ runs in: --runner-container NAME";
        return error_by(
            node, finished,
            {{"Error from server (NotFound)", ExitCode::unavailable,
              "Name its pod and its namespace: --runner-pod, --runner-namespace"},
             {"Error from server (Forbidden)", ExitCode::denied,
              "This needs the rights to get and delete pods, and to create pods/exec."},
             {"must be logged in to the server", ExitCode::denied, k_login},
             {"Unable to connect to the server", ExitCode::unavailable, k_reach},
             {"did you specify the right host or port", ExitCode::unavailable, k_reach},
             {"connection: container not found", ExitCode::unavailable, k_container},
             {"OCI runtime exec failed", ExitCode::unavailable, k_container},
             {"unable to upgrade connection", ExitCode::unavailable, "The pod may be starting: kubectl get pods"}});
    }

private:
    std::string pod(std::string const& node) const { return container_name(m_names.pod, node); }

    /// The pod, and its container when that has a name.
    Words in_pod(std::string const& node) const
    {
        Words words{pod(node)};
        if (!m_names.container.empty()) {
            append(words, {"-c", container_name(m_names.container, node)});
        }
        return words;
    }

    Words kubectl(Words const& command) const
    {
        Words words{"kubectl"};
        if (!m_names.name_space.empty()) {
            append(words, {"-n", m_names.name_space});
        }
        append(words, command);
        return words;
    }

    Containers const m_names;
};

} // namespace

std::unique_ptr<ContainerTool> make_container_tool(Containers const& containers)
{
    if (containers.tool == Containers::Tool::docker) {
        return std::make_unique<Docker>(containers);
    }
    return std::make_unique<Kubectl>(containers);
}

} // namespace rmqha::runner
