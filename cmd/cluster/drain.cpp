#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/page/losses.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "config/configuration.hpp"
#include "health/unreached.hpp"
#include "maintenance/broker_access.hpp"
#include "output/json.hpp"
#include "output/or_null.hpp"
#include "output/text.hpp"
#include "safety/gate.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using maintenance::BrokerAccess;
using maintenance::Load;

constexpr auto k_settling_time = std::chrono::seconds(10);

struct DrainOptions {
    std::string node;
    base::milliseconds wait = std::chrono::minutes(2);
    bool force = false;
};

base::TimePoint drain_deadline(Context& context, DrainOptions const& options)
{
    return context.clock.now() + context.configuration().given_deadline().value_or(options.wait);
}

/// A node in maintenance may stop at any moment, so it is judged alike. Returns what the answer rests on.
safety::StopFacts require_stoppable(Context& context, BrokerAccess& access, std::string const& node)
{
    safety::StopFacts facts;
    auto const judge = [&] {
        facts = access.brokers().ask();
        fail_unless_reached(facts.snapshot);
        return safety::answer_of(facts, {.nodes = {node}});
    };
    auto answer = judge();
    // Nodes that have just started, and queues that elect a leader, need some seconds to say all.
    for (auto const until = context.clock.now() + k_settling_time;
         answer.verdict == safety::Verdict::unknown && context.clock.now() < until; answer = judge()) {
        context.clock.sleep_until(context.clock.now() + k_settling_time / 10, context.stop);
    }
    if (answer.verdict == safety::Verdict::yes) {
        return facts;
    }
    auto const& worst = answer.objections.front(); // a verdict that is not yes has one
    auto const refused = answer.verdict == safety::Verdict::no;
    throw Error(
        refused ? ExitCode::no : ExitCode::partial,
        fmt::format("{} {}: {}: {}", node,
                    refused ? "must not go into maintenance now" : "may not be safe to put into maintenance",
                    worst.object, worst.reason),
        base::advice("All reasons: {}. To do it anyway: --force", base::command("rmqha failover can-stop {}", node)));
}

base::Advice drained_text(std::string const& node, Load const& load)
{
    auto const* const left = load.stream_connections > 0 ? "only stream clients are left"
                                                         : "no client and no leader of a quorum queue is left";
    auto text = load.gone() ? fmt::format("{} is in maintenance mode: {}\n", node, left)
                            : fmt::format("{} is in maintenance mode, but still has {}\n", node, text_of(load));
    if (load.stream_connections > 0) {
        text += fmt::format("  connections of the stream protocol, which close when it stops: {}\n",
                            base::format_count(load.stream_connections));
    }
    if (load.late_leaders > 0) {
        text += fmt::format("  leaders of streams or mirrored queues that move when it stops: {}\n",
                            base::format_count(load.late_leaders));
    }
    if (load.single > 0) {
        text +=
            fmt::format("  queues without a replica, which stop when it stops: {}\n", base::format_count(load.single));
    }
    return text + base::advice("It accepts clients again after a restart, or after: {}\n",
                               base::command("rmqha cluster revive {}", node));
}

void warn_of_container(Context& context, BrokerAccess& access, std::string const& node, base::TimePoint deadline)
{
    auto const container = access.runner().container(node, deadline, context.stop);
    if (container && container->drains_on_stop) {
        context.console.warn(node + ": its preStop hook may never end on a drained node; revive it before the pod is "
                                    "deleted or evicted");
    }
    if (container && container->restarts_when_drained) {
        context.console.warn(node + ": its liveness probe fails in maintenance mode, so Kubernetes will restart it "
                                    "within minutes");
    }
}

/// Its classic queues keep running, and most drains are followed by a stop.
void warn_of_stop(Context& context, BrokerAccess& access, safety::Gate& gate, std::string const& node)
{
    safety::StopQuestion const stop{.nodes = {node}};
    auto const losses = safety::losses_among(safety::harms_of(gate.complete(access.brokers().ask(), {stop}), stop));
    if (!losses.empty()) {
        context.console.warn(base::advice("stopping {} now would lose {}; for details: {}", node,
                                          safety::losses_text(losses),
                                          base::command("rmqha failover can-stop {}", node)));
    }
}

/// The one command that --dry-run does not run.
struct MaintenanceStep {
    std::string node;
    char const* result; ///< its key in JSON: "drained"
    std::string effect; ///< "would go into maintenance mode"
    std::vector<std::string> argv;
    std::optional<safety::Harms> losses{};
};

ExitCode show_step(Context& context, BrokerAccess& access, MaintenanceStep const& step)
{
    auto const command = access.runner().describe(step.node, step.argv);
    auto json = output::document({{"node", step.node},
                                  {step.result, false},
                                  {"dry_run", true},
                                  {"commands", nlohmann::ordered_json::array({command})}});
    if (step.losses) {
        json["losses"] = bystander_losses_json(*step.losses);
    }
    answer(context, output::escaped_lines(fmt::format("{} {}:\n  {}\n", step.node, step.effect, command)),
           with_changed(context, json, false));
    return ExitCode::ok;
}

bool is_seen_as(Context& context, BrokerAccess& access, std::string const& node, health::NodeState state)
{
    constexpr auto k_time = std::chrono::seconds(10);
    return std::ranges::any_of(access.drain_world(context.clock.now() + k_time).look().nodes,
                               [&](health::Node const& one) { return one.name == node && one.state == state; });
}

ExitCode drain_and_report(Context& context, BrokerAccess& access, safety::Gate& gate, DrainOptions const& options)
{
    auto const& node = options.node;
    auto& console = context.console;
    // Only JSON reports it, so nobody else waits for the answer.
    bool const was_drained = !context.wants_table() && is_seen_as(context, access, node, health::NodeState::draining);
    auto const load = maintenance::drain(node, access.drain_world(drain_deadline(context, options)));
    console.clear_progress();
    warn_of_stop(context, access, gate, node);
    answer(context,
           bystander_losses_page(gate.losses(), console.layout()) + typed_page(context, drained_text(node, load)),
           output::document({{"node", node},
                             {"drained", load.gone()},
                             {"dry_run", false},
                             {"connections", output::or_null<nlohmann::ordered_json>(load.connections)},
                             {"quorum_leaders", output::or_null<nlohmann::ordered_json>(load.leaders)},
                             {"other_leaders", load.late_leaders},
                             {"unreplicated_queues", load.single},
                             {"stream_connections", load.stream_connections},
                             {"losses", bystander_losses_json(gate.losses())},
                             {"changed", !was_drained}}));
    return load.gone() ? ExitCode::ok : ExitCode::partial;
}

ExitStatus drain_node(Context& context, DrainOptions const& options)
{
    deadline_after_login(context, options.wait); // a person may take long to log in
    auto const names = known_names(context);
    BrokerAccess access(context, names, make_runner(context, names));
    auto const node = known_node(context, names, options.node);
    // Before the check, so that no other procedure can invalidate its answer.
    auto const locks = context.dry_run() ? std::vector<base::FileLock>{} : lock_nodes(context);
    safety::Gate gate(context);
    safety::StopQuestion const step{.nodes = {node}, .disturbance = safety::Disturbance::drain};
    safety::StopFacts facts;
    auto const plan = [&] {
        facts =
            gate.complete(options.force ? access.brokers().ask() : require_stoppable(context, access, node), {step});
        return ChangePlan{.harms = safety::harms_of(facts, step)};
    };
    auto const preview = [&] {
        return show_step(context, access,
                         {.node = node,
                          .result = "drained",
                          .effect = "would go into maintenance mode, and disconnect its clients",
                          .argv = maintenance::drain_command(),
                          .losses = safety::losses_among(safety::harms_of(facts, step))});
    };
    warn_of_container(context, access, node,
                      context.clock.now() + std::max<base::milliseconds>(options.wait, k_settling_time));
    if (!context.dry_run()) {
        require_own_nodes(context, access.runner());
    }
    auto const apply = [&] {
        gate.record(facts, step);
        return drain_and_report(context, access, gate, {.node = node, .wait = options.wait});
    };
    return run_change(context, {.plan = plan, .preview = preview, .apply = apply, .gate = &gate});
}

ExitCode revive_node(Context& context, DrainOptions const& options)
{
    deadline_after_login(context, options.wait); // a person may take long to log in
    auto const names = known_names(context);
    BrokerAccess access(context, names, make_runner(context, names));
    auto const node = known_node(context, names, options.node);
    if (context.dry_run()) {
        return show_step(context, access,
                         {.node = node,
                          .result = "revived",
                          .effect = "would leave maintenance mode, and accept clients again",
                          .argv = maintenance::revive_command()});
    }
    auto const locks = lock_nodes(context);
    require_own_nodes(context, access.runner());
    bool const was_running = is_seen_as(context, access, node, health::NodeState::running);
    maintenance::revive(node, access.drain_world(drain_deadline(context, options)));
    context.console.clear_progress();
    if (!context.wants_table()) {
        answer_json(context, output::document(
                                 {{"node", node}, {"revived", true}, {"dry_run", false}, {"changed", !was_running}}));
    }
    context.console.note(node + (was_running ? " was already accepting clients"
                                             : " accepts clients again; to give it leaders again: " +
                                                   base::command("rmqha queue rebalance")));
    return ExitCode::ok;
}

} // namespace

void add_cluster_drain(Command cluster)
{
    auto const options = std::make_shared<DrainOptions>();
    constexpr auto* k_node = "Node: rabbit2, rabbit@rabbit2, its address, or its number in a local cluster";
    auto const has_deadline = [](Context& context) { return context.configuration().given_deadline().has_value(); };
    auto const drain = cluster.add_command(
        "drain", "Put a node into maintenance mode: its clients and leaders move to the other nodes");
    drain.add_text("node", options->node, "NODE", k_node).required();
    drain.add_duration("--wait", options->wait, "Longest wait until clients and leaders have left (default 2m)")
        .unused_if(has_deadline, "--deadline takes its place");
    drain.add_flag("--force", options->force, "Do it even if the cluster cannot spare the node now").consent();
    add_accepted_losses(drain);
    drain.set_examples({{"rmqha cluster drain rabbit2", "exits 0 when its clients and leaders have left"}});
    drain.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, drain_node, options);

    auto const revive =
        cluster.add_command("revive", "End a node's maintenance mode, and wait until it accepts clients");
    revive.add_text("node", options->node, "NODE", k_node).required();
    revive.add_duration("--wait", options->wait, "Longest wait until it accepts clients (default 2m)")
        .unused_if(has_deadline, "--deadline takes its place");
    revive.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, without_question(revive_node), options);
}

} // namespace rmqha::cmd
