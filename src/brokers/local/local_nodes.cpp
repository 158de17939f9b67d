#include "base/error.hpp"
#include "base/process.hpp"
#include "base/spelling.hpp"
#include "base/stop.hpp"
#include "local/boot.hpp"
#include "local/local.hpp"
#include "local/manifest.hpp"
#include "local/plan.hpp"
#include "local/probe.hpp"
#include "local/processes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

namespace rmqha::local {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

namespace {

std::vector<Process> living_processes(LocalCluster const& cluster, LocalNode const& node)
{
    auto processes = processes_of(cluster.id, node.name);
    if (processes.empty()) {
        throw Error(ExitCode::unavailable, fmt::format("{}: not running", node.name),
                    "Start it: " + (cluster.name == "local" ? base::command("rmqha cluster restart {}", node.number)
                                                            : base::command("rmqha cluster restart --name {} {}",
                                                                            cluster.name, node.number)));
    }
    return processes;
}

} // namespace

void kill_node(LocalCluster const& cluster, LocalNode const& node, World const& world)
{
    living_processes(cluster, node);
    stop_processes(cluster.id, {node.name, 0ms}, world.clock, world.stop);
}

void pause_node(LocalCluster const& cluster, LocalNode const& node, World const& world)
{
    pause_processes(cluster.id, living_processes(cluster, node), world.clock, world.stop);
}

void resume_node(LocalCluster const& cluster, LocalNode const& node)
{
    send_signal(cluster.id, living_processes(cluster, node), SIGCONT);
}

void stop_node(LocalCluster& cluster, LocalNode& node, World const& world)
{
    auto const left = std::chrono::duration_cast<base::milliseconds>(world.deadline - world.clock.now());
    stop_processes(cluster.id, {node.name, std::clamp<base::milliseconds>(left, 0s, 30s)}, world.clock, world.stop);
    node.pid = 0;
    save_manifest(cluster);
}

void restart_nodes(LocalCluster& cluster, std::vector<LocalNode*> const& nodes, RestartOptions const& options,
                   World const& world)
{
    cluster.server = present_server(cluster.server); // before any is stopped: without a server none could start again
    for (auto* const node : nodes) {
        stop_node(cluster, *node, world);
    }
    start_epmd(cluster, world);
    std::vector<LocalNode> started;
    for (auto* const node : nodes) {
        start_node(cluster, *node);
        started.push_back(*node);
    }
    if (options.wait) {
        await_nodes(cluster, started, world.clock.now() + options.patience, world);
    }
}

std::string_view to_string(NodeState state)
{
    switch (state) {
    case NodeState::running:
        return "running";
    case NodeState::paused:
        return "paused";
    case NodeState::stopped:
        return "stopped";
    case NodeState::dead:
        return "dead";
    }
    return "";
}

bool ClusterStatus::whole() const
{
    return std::ranges::all_of(nodes, &NodeStatus::serves);
}

ClusterStatus status_of(LocalCluster const& cluster, World const& world)
{
    ClusterStatus status{cluster, {}};
    auto const processes = processes_of(cluster.id);
    auto const serve = amqp_answers(cluster.nodes, world.clock.now() + 1s, world.stop);
    for (std::size_t i = 0; i < cluster.nodes.size(); ++i) {
        NodeStatus one{cluster.nodes[i], NodeState::stopped, false, 0ms};
        auto own = processes;
        std::erase_if(own, [&](auto const& process) { return process.node != one.node.name; });
        if (auto const machine = machine_of(own)) {
            one.state = machine->paused ? NodeState::paused : NodeState::running;
            one.serves = serve[i];
            one.uptime = machine->age;
            one.node.pid = machine->pid;
        } else {
            one.state = one.node.pid != 0 ? NodeState::dead : NodeState::stopped;
            one.node.pid = 0;
        }
        status.nodes.push_back(one);
    }
    return status;
}

base::Command command_of_tool(LocalCluster const& cluster, LocalNode const& node, std::span<std::string const> argv)
{
    static std::vector<std::string> const tools{"rabbitmqctl",      "rabbitmq-diagnostics", "rabbitmq-queues",
                                                "rabbitmq-streams", "rabbitmq-plugins",     "rabbitmq-upgrade"};
    if (std::ranges::find(tools, argv.front()) == tools.end()) {
        throw Error(ExitCode::usage, fmt::format("\"{}\" is not one of the broker's tools", argv.front()),
                    fmt::format("They are {}.{}", fmt::join(tools, ", "), base::did_you_mean(argv.front(), tools)));
    }
    auto present = cluster;
    present.server = present_server(cluster.server);
    return tool_command(present, node, argv, search_path(present.server));
}

base::Command command_beside(LocalCluster const& cluster, LocalNode const& node, std::vector<std::string> const& argv)
{
    auto present = cluster;
    present.server = present_server(cluster.server);
    return program_command(present, node, argv, search_path(present.server));
}

} // namespace rmqha::local
