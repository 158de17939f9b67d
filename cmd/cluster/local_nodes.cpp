#include "cmd/cluster/local.hpp"
#include "cmd/cluster/name.hpp"

#include "base/advice.hpp"
#include "base/process.hpp"
#include "local/manifest.hpp"
#include "local/processes.hpp"
#include "safety/gate.hpp"
#include "safety/observation.hpp"
#include "session/other_session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::cmd {

using base::Error;
using base::ExitCode;

namespace {

std::vector<local::LocalNode*> nodes_named(local::LocalCluster& cluster, std::vector<std::string> const& words)
{
    std::vector<local::LocalNode*> nodes;
    for (auto const& word : words) {
        auto* const node = &local::find_node(cluster, word);
        if (!std::ranges::contains(nodes, node)) {
            nodes.push_back(node);
        }
    }
    return nodes;
}

/// How many of the nodes have a process, and how many of those are paused.
std::pair<std::size_t, std::size_t> count_processes(local::LocalCluster const& cluster,
                                                    std::vector<local::LocalNode*> const& nodes)
{
    std::pair<std::size_t, std::size_t> counts;
    for (auto const* const node : nodes) {
        if (auto const process = local::machine_of(local::processes_of(cluster.id, node->name))) {
            ++counts.first;
            counts.second += process->paused ? 1U : 0U;
        }
    }
    return counts;
}

/// These commands break a cluster for tests on purpose, so they ask nothing, and do not wait for a broken one.
void warn_of_losses(Context& context, local::LocalCluster const& cluster, std::vector<local::LocalNode*> const& nodes,
                    safety::Disturbance disturbance)
{
    safety::StopQuestion step{.nodes = {}, .disturbance = disturbance};
    for (auto const* const node : nodes) {
        if (auto const process = local::machine_of(local::processes_of(cluster.id, node->name));
            process && !process->paused) {
            step.nodes.insert(node->name);
        }
    }
    if (step.nodes.empty()) {
        return;
    }
    bool const has_paused = std::ranges::any_of(local::processes_of(cluster.id), &local::Process::paused);
    try {
        if (!context.configuration().context(cluster.name).local) {
            throw Error(ExitCode::config, "a context of another cluster has the same name");
        }
        session::OtherSession session(context, {.vhost = {}, .context = cluster.name}, context.stop);
        auto const timeout = std::chrono::seconds(has_paused ? 2 : 15); // the others wait for a paused node
        auto const harms = safety::deletions_by(session, step, {.timeout = timeout, .wait = {}});
        if (std::ranges::any_of(harms, safety::is_unchecked)) {
            context.console.note("the queues could not be checked for losses");
        } else {
            safety::Gate(context).announce(harms);
        }
    } catch (Error const& error) { // its context is unusable
        context.console.note(fmt::format("the queues could not be checked for losses: {}", error.what()));
    }
}

ExitCode kill(Context& context, LocalOptions const& options)
{
    auto cluster = local::require_manifest(changed_cluster_name(context, options.name));
    auto const nodes = nodes_named(cluster, options.words);
    warn_of_losses(context, cluster, nodes, safety::Disturbance::kill);
    auto const [alive, paused] = count_processes(cluster, nodes);
    for (auto const* const node : nodes) {
        in_world(context, [&](auto const& world) { local::kill_node(cluster, *node, world); });
        context.console.note(fmt::format("{} is killed", node->name));
    }
    answer_changed(context, alive > 0);
    return ExitCode::ok;
}

ExitCode pause(Context& context, LocalOptions const& options)
{
    auto cluster = local::require_manifest(changed_cluster_name(context, options.name));
    auto const nodes = nodes_named(cluster, options.words);
    warn_of_losses(context, cluster, nodes, safety::Disturbance::pause);
    auto const [alive, paused] = count_processes(cluster, nodes);
    for (auto const* const node : nodes) {
        in_world(context, [&](auto const& world) { local::pause_node(cluster, *node, world); });
        context.console.note(fmt::format("{} is paused", node->name));
    }
    answer_changed(context, alive > paused);
    return ExitCode::ok;
}

ExitCode resume(Context& context, LocalOptions const& options)
{
    auto cluster = local::require_manifest(changed_cluster_name(context, options.name));
    auto const nodes = nodes_named(cluster, options.words);
    auto const [alive, paused] = count_processes(cluster, nodes);
    for (auto const* const node : nodes) {
        local::resume_node(cluster, *node);
        context.console.note(fmt::format("{} is resumed", node->name));
    }
    answer_changed(context, paused > 0);
    return ExitCode::ok;
}

ExitCode stop(Context& context, LocalOptions const& options)
{
    auto cluster = local::require_manifest(changed_cluster_name(context, options.name));
    auto const nodes = nodes_named(cluster, options.words);
    warn_of_losses(context, cluster, nodes, safety::Disturbance::stop);
    auto const [alive, paused] = count_processes(cluster, nodes);
    in_world(context, [&](auto const& world) { // one for all of them: they share the deadline
        for (auto* const node : nodes) {
            local::stop_node(cluster, *node, world);
            context.console.note(fmt::format("{} is stopped", node->name));
        }
    });
    answer_changed(context, alive > 0);
    return ExitCode::ok;
}

ExitCode restart(Context& context, LocalOptions const& options)
{
    auto cluster = local::require_manifest(changed_cluster_name(context, options.name));
    auto const nodes = nodes_named(cluster, options.words);
    warn_of_losses(context, cluster, nodes, safety::Disturbance::stop);
    local::RestartOptions const how{!options.no_wait, options.wait};
    in_world(context, [&](auto const& world) { local::restart_nodes(cluster, nodes, how, world); });
    for (auto const* const node : nodes) {
        context.console.note(
            fmt::format("{} {}", node->name, options.no_wait ? "is starting" : "accepts clients again"));
    }
    answer_changed(context, true);
    return ExitCode::ok;
}

ExitCode ctl(Context& context, LocalOptions const& options)
{
    auto cluster = local::require_manifest(changed_cluster_name(context, options.name));
    auto words = options.words;
    auto const* node = &cluster.nodes.front();
    if (options.node.starts_with("rabbitmq")) {
        words.insert(words.begin(), options.node);
    } else {
        node = &local::find_node(cluster, options.node);
    }
    if (words.empty()) {
        throw Error(ExitCode::usage, "no tool named",
                    "Write it after \"--\": " + base::command("rmqha cluster ctl 2 -- rabbitmqctl cluster_status"));
    }
    auto const status =
        base::run_attached(local::command_of_tool(cluster, *node, words), deadline_of_local(context), context.stop);
    return static_cast<ExitCode>(status); // the tool's own; sysexits.h as ours are
}

void add_on_nodes(LocalGroup const& group, std::string const& name, std::string const& help, LocalGroup::Run run,
                  Need needs)
{
    auto const sub = group.add(name, help, run, {needs::k_local | needs, Effect::changes_at_once, Scope::local});
    group.add_name(sub);
    sub.add_text("node", group.options->words, "NODE", "Node: 2, rabbit2 or rabbit2@localhost; repeat for more")
        .required();
    if (run == restart) {
        auto const wait = group.add_wait(sub);
        sub.add_flag("--no-wait", group.options->no_wait, "Do not wait until they accept clients").excludes(wait);
    }
}

void add_ctl(LocalGroup const& group)
{
    auto const sub = group.add("ctl", "Run rabbitmqctl or another RabbitMQ tool on a local node", ctl,
                               {Need::context | Need::deadline, Effect::changes_at_once, Scope::local});
    group.add_name(sub);
    // Two arguments, because CLI11 leaves the subcommand at "--" once its only argument has a value.
    sub.add_text("node", group.options->node, "[NODE]", "Node: 2, rabbit2 or rabbit2@localhost (default: the first)")
        .required();
    sub.add_text("tool", group.options->words, "TOOL", "Tool and its arguments, after \"--\"");
    sub.set_examples({{"rmqha cluster ctl -- rabbitmqctl cluster_status", "the first node's view of the cluster"},
                      {"rmqha cluster ctl 2 -- rabbitmqctl stop_app", "stop RabbitMQ on rabbit2, but not Erlang"}});
}

} // namespace

void add_local_nodes(LocalGroup const& group)
{
    add_on_nodes(group, "kill", "Kill local nodes (SIGKILL)", kill, Need::login);
    add_on_nodes(group, "pause", "Freeze local nodes (SIGSTOP): their ports stay open, but do not answer", pause,
                 Need::login);
    add_on_nodes(group, "resume", "Resume frozen local nodes (SIGCONT)", resume, Need::nothing);
    add_on_nodes(group, "stop", "Shut down local nodes, one after the other", stop, Need::login | Need::deadline);
    add_on_nodes(group, "restart", "Restart local nodes, or start stopped ones", restart, Need::login | Need::deadline);
    add_ctl(group);
}

} // namespace rmqha::cmd
