#include "base/error.hpp"
#include "base/shell.hpp"
#include "http/transport.hpp"
#include "local/local.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "local/processes.hpp"
#include "runner/command_stream.hpp"
#include "runner/make.hpp"
#include "runner/question.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <mutex>

namespace rmqha::runner {

namespace {

/// Looks at the cluster's manifest anew each time: others restart its nodes too.
class ClusterRunner final : public Runner {
public:
    explicit ClusterRunner(std::string cluster) : m_name(std::move(cluster)) { local::require_manifest(m_name); }

    base::Finished run(std::string const& node, Job const& job, base::Stop const& stop) override
    {
        if (job.is_question) {
            return m_questions.ask(node, "", job, [&](Job const& one) { return run(node, one, stop); });
        }
        auto cluster = local::require_manifest(m_name);
        auto const& one = local::find_node(cluster, node);
        auto command = is_broker_tool(job.argv.at(0)) ? local::command_of_tool(cluster, one, job.argv)
                       : job.argv.at(0) == "erl_call" ? local::command_beside(cluster, one, job.argv)
                                                      : base::Command{.argv = job.argv};
        command.input = job.input;
        command.own_session = true;
        return run_as(command, node, job, stop);
    }

    void act(std::string const& node, Act act, base::TimePoint /*deadline*/, base::Stop const& stop) override
    {
        std::lock_guard const lock(m_acting); // starts and stops rewrite the manifest
        auto cluster = local::require_manifest(m_name);
        auto& one = local::find_node(cluster, node);
        local::World const world{m_clock, stop, *m_transport};
        switch (act) {
        case Act::start:
            if (!local::machine_of(local::processes_of(cluster.id, one.name))) {
                local::restart_nodes(cluster, {&one}, {.wait = false}, world);
            }
            break;
        case Act::stop:
            return local::stop_node(cluster, one, world);
        case Act::kill:
            return local::kill_node(cluster, one, world);
        case Act::pause:
            return local::pause_node(cluster, one, world);
        case Act::resume:
            return local::resume_node(cluster, one);
        }
    }

    Status status(std::string const& node, base::TimePoint /*deadline*/, base::Stop const& /*stop*/) override
    {
        auto cluster = local::require_manifest(m_name);
        auto const machine = local::machine_of(local::processes_of(cluster.id, local::find_node(cluster, node).name));
        return {!machine ? ProcessState::stopped : machine->paused ? ProcessState::paused : ProcessState::running};
    }

    std::string cookie_file(std::string const& node) const override
    {
        auto cluster = local::require_manifest(m_name);
        return cluster.folder / local::cookie_file_of(local::find_node(cluster, node));
    }

    Places places(std::string const& node, base::TimePoint /*deadline*/, base::Stop const& /*stop*/) override
    {
        auto cluster = local::require_manifest(m_name);
        auto const& one = local::find_node(cluster, node);
        auto const& folder = cluster.folder;
        return {.log = folder / local::log_file_of(one),
                .outputs = {folder / local::output_file_of(one)},
                .data = folder / "data" / one.name,
                .cookie = cookie_file(node),
                .settings = folder / local::settings_folder_of(one) / "90-rmqha.conf"};
    }

    std::unique_ptr<Stream> read(std::string const& node, std::string const& path, std::uint64_t most) override
    {
        return std::make_unique<CommandStream>(
            base::Command{.argv = in_english(tail_of(path, most))},
            [node, path](base::Finished const& finished) { require_read(finished, node, path); });
    }

    std::string describe(std::string const& node, std::vector<std::string> const& argv) const override
    {
        return is_broker_tool(argv.at(0)) ? fmt::format("{} -- {}", own("ctl", node), base::shell_line(argv))
                                          : base::shell_line(argv);
    }

    std::string describe(std::string const& node, Act act) const override
    {
        switch (act) {
        case Act::start:
            return own("restart --no-wait", node);
        case Act::stop:
            return own("stop", node);
        case Act::kill:
            return own("kill", node);
        case Act::pause:
            return own("pause", node);
        case Act::resume:
            return own("resume", node);
        }
        throw std::logic_error("no such act");
    }

private:
    std::string own(std::string const& command, std::string const& node) const
    {
        return fmt::format("rmqha cluster {}{} {}", command, m_name == "local" ? "" : " --name " + m_name,
                           node.substr(0, node.find('@')));
    }

    std::string const m_name;
    Questions m_questions;
    std::mutex m_acting;
    base::SystemClock m_clock;
    std::unique_ptr<http::Transport> m_transport = http::make_curl_transport();
};

} // namespace

std::unique_ptr<Runner> make_cluster_runner(std::string const& cluster)
{
    return std::make_unique<ClusterRunner>(cluster);
}

} // namespace rmqha::runner
