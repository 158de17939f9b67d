#include "cmd/cli/differences.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/failover/commands.hpp"
#include "cmd/failover/recover_page.hpp"
#include "cmd/page/comparison.hpp"
#include "cmd/page/steps.hpp"

#include "base/error.hpp"
#include "base/shell.hpp"
#include "maintenance/step_costs.hpp"
#include "output/text.hpp"
#include "recover/given_up.hpp"
#include "recover/health_check.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

constexpr base::milliseconds k_recover_time =
    30min; ///< when no --deadline says otherwise; tables alone may take 5 minutes

struct RecoverOptions {
    std::string node;
    bool cluster = false;
    bool force_boot = false;
    std::vector<std::string> lost;
    bool no_rebalance = false;
    bool no_backup = false;
    bool replace = false;
};

std::string question_of(procedure::Step const& step)
{
    return step.code == "give-up" ? "go on without the lost nodes, and lose " + step.loss
                                  : fmt::format("{} {}, and lose {}", step.code, step.node, step.loss);
}

ExitCode answer(Context& context, RecoveryReport report, std::vector<std::string> const& doubts)
{
    constexpr std::size_t k_most_doubts = 3;
    for (std::size_t i = 0; !report.stuck && i < std::min(doubts.size(), k_most_doubts); ++i) {
        context.console.warn(doubts[i]);
    }
    if (!report.facts.orchestrator.gap.empty()) {
        context.console.warn("cannot read the StatefulSet: " + report.facts.orchestrator.gap);
    }
    report.damaged = recover::damaged_queues(report.facts, context.clock.wall());
    report.has_doubts = !doubts.empty() || !report.damaged.empty();
    report.abridges = context.console.answers_to_terminal() && !context.console.layout().verbose;
    report.given_up = recover::given_up_nodes(report.facts);
    add_context_option(context, report.stuck);
    answer(context, typed_page(context, recovery_page(report)),
           with_changed(context, recovery_json(report), !report.entries.empty()));
    if (report.stuck || !left_to_undo(report).empty()) {
        return ExitCode::no;
    }
    bool const whole = std::ranges::all_of(
        report.entries, [](auto const& entry) { return entry.problem.empty() || entry.step.is_checked; });
    return whole && report.damaged.empty() && is_healthy(report.comparison) ? ExitCode::ok : ExitCode::partial;
}

void add_decisions(RecoveryReport& report, std::vector<procedure::Decision> const& decisions,
                   runner::Runner const& runner)
{
    for (auto const& decision : decisions) {
        if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
            report.entries.push_back({*step, command_lines(step->commands, runner), {}});
        } else if (auto const* const wait = std::get_if<procedure::Wait>(&decision)) {
            report.waits.push_back(wait->reason);
        } else if (auto const* const stuck = std::get_if<procedure::Stuck>(&decision)) {
            report.stuck = *stuck;
            report.remedy = command_lines(stuck->commands, runner);
        }
    }
}

RecoveryReport report_of(recover::Outcome const& outcome, std::string const& what, runner::Runner const& runner)
{
    RecoveryReport report{
        .what = what, .dry_run = false, .entries = {}, .stuck = outcome.stuck, .facts = outcome.facts};
    report.emptied = outcome.emptied;
    report.comparison = outcome.comparison;
    for (auto const& [step, problem] : outcome.taken) {
        report.entries.push_back({step, command_lines(step.commands, runner), problem});
    }
    if (outcome.stuck) {
        report.remedy = command_lines(outcome.stuck->commands, runner);
    }
    if (auto const& step = outcome.not_agreed) {
        report.stuck = {step->node, step->reason, fmt::format("You declined the step \"{}\".", step->code)};
    }
    return report;
}

/// What the command line asks for, with the nodes' names resolved.
struct RecoverRequest {
    std::vector<std::string> nodes;
    recover::Wanted wanted;
    std::string what; ///< see RecoveryReport
    bool backup = true;
    std::vector<std::string> doubts{}; ///< see recover::make_health_check()
};

ExitCode bring_back(Context& context, RecoverRequest& request, procedure::World const& world)
{
    auto const health = recover::make_health_check(context, request.doubts);
    if (!world.dry_run) {
        auto const outcome = recover::recover(request.nodes, request.wanted, world, health);
        return answer(context, report_of(outcome, request.what, world.runner), request.doubts);
    }
    auto const facts = recover::look_ahead(request.nodes, request.wanted, world);
    auto const tried = recover::unfinished(*world.journal, context.clock.wall());
    RecoveryReport report{.what = request.what, .dry_run = true, .entries = {}, .stuck = {}, .facts = facts};
    add_decisions(report, recover::plan_recovery(facts, request.wanted, tried, world), world.runner);
    if (report.entries.empty() && report.waits.empty() && !report.stuck) {
        report.stuck = health(facts);
    }
    return answer(context, report, request.doubts);
}

ExitCode give_up(Context& context, RecoverRequest& request, procedure::World const& world)
{
    recover::RescueOptions const options{
        .lost = request.wanted.lost, .backup = request.backup, .seen = request.wanted.seen};
    if (world.dry_run) {
        auto const forecast = recover::forecast_rescue(request.nodes, options, world);
        RecoveryReport report{.what = request.what,
                              .dry_run = true,
                              .entries = {},
                              .stuck = {},
                              .facts = forecast.facts,
                              .plan = forecast.plan,
                              .complete = forecast.complete};
        add_decisions(report, forecast.decisions, world.runner);
        return answer(context, report, request.doubts);
    }
    auto const announce = [&](recover::RescuePlan const& plan) {
        auto const page = rescue_plan_page(plan);
        context.console.clear_progress();
        if (!page.empty() && context.wants_table()) {
            context.console.answer(output::escaped_lines(page + "\n"));
            context.console.flush();
        } else if (!page.empty()) {
            context.console.note("without the lost nodes:\n" + page);
        }
    };
    auto const outcome =
        recover::rescue(request.nodes, options, world, announce, recover::make_health_check(context, request.doubts));
    auto report = report_of(outcome, request.what, world.runner);
    report.plan = outcome.plan;
    return answer(context, report, request.doubts);
}

ExitCode recover_nodes(Context& context, RecoverOptions const& options)
{
    bool const gives_up = !options.lost.empty() && !options.cluster;
    if (options.node.empty() != options.cluster && !gives_up) {
        throw Error(ExitCode::usage, "recover: name a node, or give --cluster",
                    base::advice("Use: {}, or: {}", base::command("rmqha failover recover rabbit2"),
                                 base::command("rmqha failover recover --cluster")));
    }
    if (options.replace && options.node.empty()) {
        throw Error(ExitCode::usage, "--replace: only for one node",
                    "Use: " + base::command("rmqha failover recover rabbit2 --replace"));
    }
    if (options.no_backup && !gives_up) {
        throw Error(ExitCode::usage, "--no-backup: only for --lost without --cluster", "Leave it out.");
    }
    auto const known = known_nodes(context);
    RecoverRequest request{
        .nodes = known.names,
        .wanted = {.node = options.node.empty() ? "" : known_node(context, known.names, options.node),
                   .force_boot = options.force_boot,
                   .rebalance = !options.no_rebalance,
                   .seen = known.serving,
                   .replace = options.replace},
        .what = "cluster " + cluster_label(context.settings()),
        .backup = !options.no_backup};
    auto const& context_name = context.settings().context; // without it, --node would not use its login
    for (std::size_t i = 0; i < known.names.size(); ++i) {
        auto& words = request.wanted.node_options[known.names[i]];
        if (!context_name.empty()) {
            words = {"--context", context_name};
        }
        words.insert(words.end(), {"--node", config::to_text(context.settings().nodes.at(i))});
    }
    request.what = options.node.empty() ? request.what : request.wanted.node;
    for (auto const& word : options.lost) {
        auto const name = word.find('@') == std::string::npos ? known_or_new_node(context, known.names, word) : word;
        if (!recover::contains(request.wanted.lost, name)) {
            request.wanted.lost.push_back(name);
        }
    }
    auto const runner = make_runner(context, known.names);
    auto const journal = journal_of(context, "recovery");
    auto code = ExitCode::ok;
    maintenance::StepCosts costs(context, maintenance::UncheckedQueues::are_a_warning, context.accepted());
    run_procedure(context,
                  {.runner = *runner,
                   .journal = journal,
                   .timeout = k_recover_time,
                   .plan_of = [](procedure::Step const& step) { return ChangePlan{.question = question_of(step)}; },
                   .may_lose_queues = options.replace || options.force_boot || !options.lost.empty(),
                   .dry_run = context.dry_run(),
                   .costs = &costs},
                  [&](procedure::World const& world) {
                      code = gives_up ? give_up(context, request, world) : bring_back(context, request, world);
                  });
    return code;
}

} // namespace

void add_failover_recover(Command failover)
{
    auto const options = std::make_shared<RecoverOptions>();
    auto const sub =
        failover.add_command("recover", "Bring back a failed node or a whole cluster; asks before anything is lost");
    auto const node =
        sub.add_text("node", options->node, "NODE",
                     "node to recover: rabbit2, rabbit@rabbit2, its address, or its number in a local cluster");
    sub.add_flag("--cluster", options->cluster, "recover all nodes, starting with those that stopped last")
        .excludes(node);
    sub.add_flag("--force-boot", options->force_boot,
                 "if the nodes that stopped last do not come back, start without them and lose what only they had")
        .consent()
        .excludes(node);
    sub.add_text("--lost", options->lost, "NODE...",
                 "go on without these nodes, which are lost for good, even if they were the majority")
        .consent()
        .excludes(node);
    sub.add_flag("--replace", options->replace, "bring NODE back empty, as a new member; its data directory is kept")
        .consent();
    sub.add_flag("--no-backup", options->no_backup, "with --lost: do not copy the survivors' data directories first");
    sub.add_flag("--no-rebalance", options->no_rebalance, "do not rebalance queue leaders");
    add_accepted_losses(sub, {k_lost_queues_key});
    sub.set_examples(
        {{"rmqha failover recover rabbit2 --dry-run", "show the steps as commands that you can run"},
         {"rmqha failover recover rabbit2 --yes", "do not ask; a step that loses queues also needs --accept"},
         {"rmqha failover recover --cluster", "after a power failure"},
         {"rmqha failover recover --lost rabbit2 rabbit3 --dry-run", "two hosts are gone: what would be lost"}});
    sub.unused_if({"--force-boot", "--no-rebalance"},
                  both(with({sub.option("--lost")}), without({sub.option("--cluster")})),
                  "with --lost it needs --cluster");
    sub.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, recover_nodes, options);
}

} // namespace rmqha::cmd
