#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/cli/zones.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/rolling_checks.hpp"
#include "cmd/cluster/rolling_page.hpp"
#include "cmd/cluster/script.hpp"
#include "cmd/cluster/upgrade_hook.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "maintenance/broker_access.hpp"
#include "maintenance/rolling_procedure.hpp"
#include "output/text.hpp"
#include "recover/queue_check.hpp"
#include "runner/tool.hpp"
#include "safety/rebalance.hpp"
#include "session/connection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using maintenance::BrokerAccess;
using maintenance::RollingWanted;

constexpr base::milliseconds k_rolling_time = std::chrono::hours(24); ///< when no --deadline says otherwise
constexpr auto k_balance_time = std::chrono::minutes(5);

struct RollingOptions {
    std::vector<std::string> only;
    base::milliseconds wait = std::chrono::minutes(10);
    std::uint64_t lag_max = 100'000;
    bool no_rebalance = false;
    bool anew = false;
    std::string to; ///< of an upgrade, and so is what follows
    UpgradeQuestion check;
    UpgradeHook hook;
    std::string emit;
    bool resume = false;

    bool upgrades() const { return !to.empty(); }
    char const* verb() const { return upgrades() ? "upgrade" : "restart"; }
};

/// In the configured order, whatever order they were named in.
std::vector<std::string> nodes_to_restart(Context& context, BrokerAccess const& access, RollingOptions const& options)
{
    std::vector<std::string> named;
    for (auto const& word : options.only) {
        named.push_back(known_node(context, access.names(), word));
    }
    auto nodes = access.names();
    std::erase_if(nodes, [&](auto const& node) { return !named.empty() && std::ranges::count(named, node) == 0; });
    return nodes;
}

/// Returns why leaders were not rebalanced, or why the queues are not as well replicated as before.
std::string rebalance_leaders(Context& context, BrokerAccess& access)
{
    constexpr int k_most_rounds = 3;
    try {
        auto snapshot = access.brokers().ask().snapshot;
        for (int round = 1; round <= k_most_rounds; ++round) {
            runner::run_well(access.runner(), access.names().front(),
                             {.argv = safety::rebalance_command(snapshot),
                              .input = {},
                              .deadline = context.clock.now() + k_balance_time},
                             context.stop);
            safety::restore_replicas(context, safety::replicas_of(snapshot));
            snapshot = access.brokers().ask().snapshot;
            if (!safety::needs_another_rebalance(snapshot)) {
                return {};
            }
        }
        context.console.warn_incomplete(base::advice("the leaders are still spread unevenly; try again with `{}`",
                                                     base::command("rmqha queue rebalance")));
        return {};
    } catch (Error const& error) {
        return error.what();
    }
}

std::vector<std::string> typed_commands(runner::Runner const& runner, RollingOptions const& options,
                                        std::string const& node)
{
    std::vector<std::string> lines{runner.describe(node, runner::Act::stop)};
    if (!options.hook.command.empty()) {
        lines.push_back(options.hook.line(node));
    }
    lines.push_back(runner.describe(node, runner::Act::start));
    if (auto line = runner.describe_wait_for_ready(node); !line.empty()) {
        lines.push_back(std::move(line));
    }
    return lines;
}

/// The nodes that are yet to be stopped, each as a step.
std::vector<safety::StopQuestion> stops_of(health::Snapshot const& snapshot, RollingWanted const& wanted)
{
    std::vector<safety::StopQuestion> stops;
    for (auto const& node : snapshot.nodes) {
        if (std::ranges::count(wanted.nodes, node.name) > 0 &&
            maintenance::is_restarted(node, snapshot.taken, wanted) != true) {
            stops.push_back({.nodes = {node.name}});
        }
    }
    return stops;
}

RollingReport planned(BrokerAccess& access, safety::StopFacts const& facts, RollingWanted const& wanted,
                      RollingOptions const& options, std::set<std::string> const& undrained)
{
    RollingReport report{.dry_run = true, .plan = {}, .restarted = {}, .nodes = wanted.nodes.size(), .stuck = {}};
    for (auto const& name : wanted.nodes) {
        RollingReport::Planned plan{.node = name, .commands = {}};
        auto const node = std::ranges::find(facts.snapshot.nodes, name, &health::Node::name);
        plan.done = node != facts.snapshot.nodes.end() &&
                    maintenance::is_restarted(*node, facts.snapshot.taken, wanted) == true;
        if (!plan.done) {
            auto const answer = safety::answer_of(facts, {.nodes = {name}, .lag_max = wanted.lag_max});
            plan.is_down = node != facts.snapshot.nodes.end() && !node->up();
            if (answer.verdict != safety::Verdict::yes) {
                plan.obstacle =
                    fmt::format("{}: {}", answer.objections.front().object, answer.objections.front().reason);
            }
            plan.commands = typed_commands(access.runner(), options, name);
            if (!undrained.contains(name)) {
                plan.commands.insert(plan.commands.begin(),
                                     access.runner().describe(name, maintenance::drain_command()));
            }
            auto const harms = safety::harms_of(facts, {.nodes = {name}});
            plan.unreplicated =
                static_cast<std::size_t>(std::ranges::count(harms, "STOP-QUEUE-OFFLINE", &safety::Objection::code));
            plan.losses = safety::losses_among(harms);
        }
        report.plan.push_back(std::move(plan));
    }
    return report;
}

/// Without rmqha the broker's own word has to do for each node.
Script script_for(BrokerAccess& access, RollingReport const& plan, safety::StopFacts const& facts,
                  RollingOptions const& options)
{
    auto const& runner = access.runner();
    auto const tool = [&](std::string const& node, std::vector<std::string> const& argv) {
        return runner.describe(node, argv);
    };
    bool const mirrors = std::ranges::any_of(facts.snapshot.nodes, [](auto const& node) {
        return release::is_known_to_have(node.version, release::Feature::mirroring);
    });
    Script script{.what = fmt::format("{} the nodes, one at a time", options.verb()), .steps = {}};
    for (auto const& planned : plan.plan) {
        if (planned.done) {
            continue;
        }
        Script::Step step{.title = fmt::format("{} {}", options.verb(), planned.node), .lines = {}};
        step.lines.push_back(tool(planned.node, {"rabbitmq-upgrade", "await_online_quorum_plus_one"}));
        if (mirrors) {
            step.lines.push_back(tool(planned.node, {"rabbitmq-upgrade", "await_online_synchronized_mirror"}));
        }
        step.lines.insert(step.lines.end(), planned.commands.begin(), planned.commands.end());
        step.lines.push_back(awaiting_line(planned.node, runner));
        script.steps.push_back(std::move(step));
    }
    if (!options.no_rebalance) {
        script.steps.push_back({.title = "rebalance queue leaders",
                                .lines = {tool(access.names().front(), {"rabbitmq-queues", "rebalance", "quorum"})}});
    }
    return script;
}

ExitCode answer_rolling(Context& context, RollingReport const& report)
{
    context.console.answer(context.wants_table() ? typed_page(context, rolling_page(report, context.console.layout()))
                                                 : rolling_json(report, context.format() == output::Format::json));
    auto const blocked = std::ranges::any_of(
        report.plan, [](auto const& planned) { return !planned.obstacle.empty() || planned.is_down; });
    bool const is_complete = report.rebalance_problem.empty() && is_healthy(report.comparison);
    return report.stuck || blocked ? ExitCode::no : is_complete ? ExitCode::ok : ExitCode::partial;
}

/// What roll() has found out.
struct RollingRun {
    BrokerAccess& access;
    maintenance::Bystanders& bystanders;
    procedure::Journal const& journal;
    RollingWanted wanted;
    std::optional<maintenance::Unfinished> unfinished;
};

ExitCode restart_nodes(Context& context, RollingOptions const& options, RollingRun run)
{
    auto& [access, bystanders, journal, wanted, unfinished] = run;
    auto const before = unfinished.value_or(maintenance::Unfinished{});
    auto& console = context.console;
    std::function<void(std::string const&)> hook;
    if (!options.hook.command.empty()) {
        hook = [&](std::string const& node) { options.hook.run(context, node); };
    }
    auto const note = [&](auto const& text) { console.note(text); };
    maintenance::RollingOutcome outcome;
    std::string rebalance_problem;
    auto links = before.links;
    auto const check_links = [&] { return maintenance::lost_link(links, maintenance::ask_for_links(context)); };
    std::optional<recover::Comparison> comparison;
    auto const restart = [&](procedure::World& world) {
        recover::QueueCheck check(world, {.nodes = access.names(), .resumes = unfinished.has_value()});
        if (!unfinished) {
            auto const status = maintenance::ask_for_links(context);
            links = status.counts;
            if (!status.problem.empty()) {
                console.warn("shovels and federation links may go down unnoticed: " + status.problem);
            }
            wanted.since = context.clock.wall(); // an answer may have taken long
            maintenance::begin_restart(journal, wanted.since, links);
        }
        world.begins = [&](auto const& step) { note(fmt::format("{}: {}", step.node, step.reason)); };
        outcome = maintenance::restart_in_turn(wanted, before,
                                               {.world = world,
                                                .brokers = access.brokers(),
                                                .bystanders = bystanders,
                                                .patience = options.wait,
                                                .hook = hook,
                                                .note = note,
                                                .last_check = check_links});
        console.clear_progress();
        if (!outcome.stuck && !options.no_rebalance) {
            rebalance_problem = rebalance_leaders(context, access);
        }
        comparison = outcome.stuck ? std::nullopt : check.finish();
    };
    run_procedure(context, {.runner = access.runner(), .journal = journal, .timeout = k_rolling_time}, restart);
    RollingReport report{.dry_run = false,
                         .plan = {},
                         .restarted = outcome.restarted,
                         .nodes = wanted.nodes.size(),
                         .stuck = outcome.stuck};
    report.rebalance_problem = rebalance_problem;
    report.comparison = comparison;
    report.losses = bystanders.gate().losses();
    if (report.stuck) {
        add_context_option(context, report.stuck);
        return answer_rolling(context, report);
    }
    for (auto const& node : wanted.nodes) {
        if (std::ranges::count(report.restarted, node) == 0) {
            note(options.upgrades()
                     ? fmt::format("{} was skipped: it already runs {}", node, options.to)
                     : fmt::format("{} was skipped: it has restarted since {}", node, base::format_time(wanted.since)));
        }
    }
    if (options.upgrades()) {
        report.next_step =
            ("to keep this version, enable its feature flags: " + base::command("rmqha cluster enable-flags"))
                .reaching(context.console.reach());
    }
    return answer_rolling(context, report);
}

ExitStatus roll(Context& context, RollingOptions const& options)
{
    RollingWanted wanted{.nodes = {}, .since = {}, .to = {}, .lag_max = options.lag_max};
    deadline_after_login(context, k_rolling_time);
    if (options.upgrades()) {
        wanted.to = version_wanted(options.to);
    }
    auto const journal = journal_of(context, options.upgrades() ? "rolling-upgrade" : "rolling-restart");
    auto const unfinished = options.anew ? std::nullopt : maintenance::unfinished(journal, context.clock.wall());
    if (options.resume && !unfinished) {
        throw nothing_to_resume();
    }
    wanted.since = unfinished ? unfinished->since : context.clock.wall();
    auto const before = unfinished.value_or(maintenance::Unfinished{});
    auto const names = known_names(context);
    BrokerAccess access(context, names, make_runner(context, names));
    if (wanted.to) {
        refuse_upgrade_of_pods(access.runner(), names.front(), options.to);
        require_upgradable(context, options.check, *wanted.to, before.stopped);
    }
    wanted.nodes = nodes_to_restart(context, access, options);
    auto& console = context.console;
    auto facts = access.brokers().ask();
    fail_unless_reached(facts.snapshot);
    require_all_members(facts, access.names());
    auto const layout = zone_locator(context)(facts.snapshot);
    if (!layout.unknown.empty()) {
        console.warn(layout.unknown_text() + "; such nodes come last");
    }
    wanted.nodes = zones::zone_by_zone(wanted.nodes, layout);
    maintenance::Bystanders bystanders(context, context.accepted());
    auto const stops = stops_of(facts.snapshot, wanted);
    auto const obstacles =
        require_restartable(context, access.runner(), stops, context.dry_run() || !options.emit.empty());
    facts = bystanders.gate().complete(std::move(facts), stops);
    auto plan = planned(access, facts, wanted, options,
                        inspect_containers(context, access.runner(), wanted.nodes, !options.emit.empty()));
    for (auto& node : plan.plan) {
        node.zone = layout.zone_of(node.node);
    }
    bool is_first = true;
    auto const change_plan = [&] {
        if (!std::exchange(is_first, false)) {
            facts = bystanders.gate().complete(access.brokers().ask(), stops);
        }
        return ChangePlan{.question = fmt::format("{} {}, one after the other", options.verb(),
                                                  base::counted(wanted.nodes.size(), "node")),
                          .obstacles = obstacles,
                          .harms = safety::harms_of(facts, stops)};
    };
    if (!options.emit.empty()) { // its reader decides
        bystanders.gate().announce(safety::harms_of(facts, stops));
        std::ranges::for_each(obstacles, [&](auto const& one) { console.warn(one.text); });
        answer(context, script_for(access, plan, facts, options));
        return ExitCode::ok;
    }
    for (auto const& node : plan.plan) {
        if (node.unreplicated > 0 && !context.dry_run()) {
            console.warn(fmt::format("{}: {}", node.node, unreplicated_text(node.unreplicated)));
        }
    }
    if (unfinished && !context.dry_run()) {
        console.note(fmt::format("continuing the run that began at {}{}", base::format_time(unfinished->since),
                                 options.upgrades() ? "" : "; --anew starts from the beginning"));
    }
    return run_change(
        context, {.plan = change_plan,
                  .preview = [&] { return answer_rolling(context, plan); },
                  .apply =
                      [&] {
                          return restart_nodes(context, options, {access, bystanders, journal, wanted, unfinished});
                      },
                  .declined = "no node was stopped",
                  .gate = &bystanders.gate(),
                  .has_own_keys = options.upgrades()});
}

void add_rolling_options(Command command, RollingOptions& options)
{
    command.add_text("--only", options.only, "NODE", "Only this node; repeat for more");
    command.add_duration("--wait", options.wait,
                         "Longest wait for a node to come back, and for its replicas to catch up (default 10m)");
    command.add_number("--replica-lag-max", options.lag_max, {.low = 0},
                       "Log entries a member may lag behind its leader and still count (default 100000)");
    command.add_flag("--no-rebalance", options.no_rebalance, "Do not rebalance queue leaders at the end");
    add_emit(command, options.emit);
    command.unused_if({"--wait", "--replica-lag-max"}, with({command.option("--emit")}),
                      "the script of --emit has no such limit");
}

} // namespace

void add_cluster_rolling(Command cluster)
{
    auto const restarts = std::make_shared<RollingOptions>();
    auto const restart = cluster.add_command(
        "rolling-restart", "Restart all nodes, one at a time, each only when the cluster can spare it");
    add_rolling_options(restart, *restarts);
    add_accepted_losses(restart, {"data-directory"});
    auto const resume = add_resume(restart, restarts->resume);
    restart.add_flag("--anew", restarts->anew, "Also restart nodes that an unfinished rolling restart has already done")
        .excludes(resume);
    restart.set_examples(
        {{"rmqha cluster rolling-restart --dry-run", "the plan, as commands to type"},
         {"rmqha cluster rolling-restart --yes", "without a question; if it stops, run it again to continue"}});
    restart.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, roll, restarts);

    auto const upgrades = std::make_shared<RollingOptions>();
    auto const upgrade = cluster.add_command("rolling-upgrade",
                                             "Upgrade all nodes, one at a time: your command installs the new version");
    upgrade.add_text("--to", upgrades->to, "VERSION", "Version that --hook installs: 4.2, or 4.2.1").required();
    upgrade
        .add_text("--hook", upgrades->hook.command, "COMMAND",
                  "Shell command that installs it, run here while a node is stopped; $RMQHA_NODE_NAME is the node, "
                  "$RMQHA_NODE_HOST its host")
        .required();
    upgrade.add_duration("--hook-timeout", upgrades->hook.timeout,
                         "Time limit for this command on each node (default 30m)");
    add_upgrade_options(upgrade, upgrades->check);
    add_rolling_options(upgrade, *upgrades);
    add_resume(upgrade, upgrades->resume);
    upgrade.set_examples({{"rmqha cluster rolling-upgrade --to 4.2.1 --hook 'ssh $RMQHA_NODE_HOST apt-get install -y "
                           "rabbitmq-server=4.2.1-1'",
                           "all nodes to 4.2.1"}});
    upgrade.option("--hook-timeout")
        .unused_if(with({upgrade.option("--emit")}), "the script of --emit has no such limit");
    upgrade.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, roll, upgrades);
}

} // namespace rmqha::cmd
