#include "base/error.hpp"
#include "base/shell.hpp"
#include "runner/command_stream.hpp"
#include "runner/container_tool.hpp"
#include "runner/make.hpp"
#include "runner/tool.hpp"
#include "runner/words.hpp"

#include <fmt/format.h>

namespace rmqha::runner {

using base::Error;

namespace {

/// Nodes in containers of docker, or in pods of Kubernetes.
class ContainerRunner final : public Runner {
public:
    explicit ContainerRunner(Containers const& containers)
        : m_containers(containers), m_tool(make_container_tool(containers))
    {
    }

    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) override
    {
        base::Command command{.argv = sudo(m_tool->exec(node, asking(node, job.argv), !job.input.empty()))};
        command.input = job.input;
        return finish(std::move(command), node, job, stop);
    }

    void act(std::string const& node, Act act, base::TimePoint deadline, base::Stop const& stop) override
    {
        auto const now = act == Act::stop || act == Act::resume ? state(node, deadline, stop) : ProcessState::running;
        if (now == ProcessState::paused && act == Act::stop) {
            run_tool(m_tool->act(node, Act::resume, {}), node, deadline, stop); // else it cannot end in order
        }
        if (now != ProcessState::paused && act == Act::resume) {
            return;
        }
        auto const patience = deadline - std::chrono::steady_clock::now();
        run_tool(m_tool->act(node, act, patience), node, deadline, stop);
    }

    ProcessState state(std::string const& node, base::TimePoint deadline, base::Stop const& stop) override
    {
        return m_tool->state_of(run_tool(m_tool->state(node), node, deadline, stop));
    }

    Places places(std::string const& node) const override
    {
        return {.log = m_containers.log_folder.empty() ? base::shell_line(m_tool->logs(node, UINT64_MAX))
                                                       : fmt::format("{}/{}.log", m_containers.log_folder, node),
                .output = {},
                .data = fmt::format("{}/mnesia/{}", m_containers.home, node),
                .cookie = m_containers.home + "/.erlang.cookie"};
    }

    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, std::uint64_t most) override
    {
        bool const is_log = m_containers.log_folder.empty() && path == places(node).log;
        auto const words =
            is_log ? m_tool->logs(node, most) : m_tool->exec(node, in_english(tail_of(path, most)), false);
        return std::make_unique<CommandStream>(own_command(words), [this, node, path](base::Finished const& finished) {
            if (auto const failure = m_tool->failure_of(node, finished)) {
                throw Error(*failure);
            }
            require_read(finished, node, path);
        });
    }

    std::string describe(std::string const& node, std::vector<std::string> const& argv) const override
    {
        return base::shell_line(sudo(m_tool->exec(node, asking(node, argv), false)));
    }

    std::string describe(std::string const& node, Act act) const override
    {
        return base::shell_line(sudo(m_tool->act(node, act, k_shown_patience)));
    }

private:
    using Words = ContainerTool::Words;

    static constexpr auto k_shown_patience = std::chrono::minutes(5);
    static constexpr auto* k_kubectl_end = "command terminated with exit code";

    Words sudo(Words words) const
    {
        if (m_containers.sudo) {
            words.insert(words.begin(), {"sudo", "-n"});
        }
        return words;
    }

    base::Command own_command(Words const& words) const
    {
        base::Command command{.argv = sudo(words)};
        command.own_session = true;
        return command;
    }

    base::Finished finish(base::Command command, std::string const& node, Job const& job, base::Stop const& stop) const
    {
        command.own_session = true;
        auto finished = run_as(command, node, job, stop);
        if (auto const own = finished.errors.rfind(k_kubectl_end); own != std::string::npos) {
            finished.errors.erase(own); // after what the program said
        }
        if (auto const failure = m_tool->failure_of(node, finished)) {
            throw Error(*failure);
        }
        return finished;
    }

    std::string run_tool(Words const& words, std::string const& node, base::TimePoint deadline,
                         base::Stop const& stop) const
    {
        auto finished = finish(own_command(words), node, {.argv = words, .input = {}, .deadline = deadline}, stop);
        require_success(finished, node, words, base::shell_line(sudo(words)));
        return std::move(finished.output);
    }

    Containers const m_containers;
    std::unique_ptr<ContainerTool> const m_tool;
};

} // namespace

std::unique_ptr<Runner> make_container_runner(Containers const& containers)
{
    return std::make_unique<ContainerRunner>(containers);
}

} // namespace rmqha::runner
