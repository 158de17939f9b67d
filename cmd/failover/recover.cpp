#include "cmd/cli/options.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/failover/commands.hpp"
#include "cmd/failover/recover_page.hpp"
#include "cmd/page/steps.hpp"
#include "recover/look.hpp"

#include "base/error.hpp"
#include "health/snapshots.hpp"
#include "output/text.hpp"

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
};

std::string question_of(procedure::Step const& step)
{
    return fmt::format("{} {}, and lose {}", step.code, step.node, step.loss);
}

ExitCode answer(Context& context, RecoveryReport const& report)
{
    answer(context, output::escaped_lines(recovery_page(report)), recovery_json(report));
    if (report.stuck) {
        return ExitCode::no;
    }
    bool const whole = std::ranges::all_of(report.entries, [](auto const& entry) { return entry.problem.empty(); });
    return whole ? ExitCode::ok : ExitCode::partial;
}

ExitCode foresee(Context& context, runner::Runner& runner, std::vector<std::string> const& nodes,
                 recover::Wanted const& wanted, recover::Tried const& tried, std::string const& what)
{
    auto const deadline = std::min(context.deadline(1min), context.clock.now() + 1min);
    auto const facts = recover::look_at_all(runner, nodes, deadline, context.clock, context.stop);
    RecoveryReport report{.what = what, .dry_run = true, .entries = {}, .stuck = {}, .facts = facts};
    for (auto const& decision : recover::foreseen_steps(facts, wanted, tried)) {
        if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
            report.entries.push_back({*step, command_lines(step->commands, runner), {}});
        } else if (auto const* const wait = std::get_if<procedure::Wait>(&decision)) {
            report.waits.push_back(wait->reason);
        } else if (auto const* const stuck = std::get_if<procedure::Stuck>(&decision)) {
            report.stuck = *stuck;
            report.remedy = command_lines(stuck->commands, runner);
        }
    }
    return answer(context, report);
}

ExitCode recover_nodes(Context& context, RecoverOptions const& options)
{
    if (options.node.empty() != options.cluster) {
        throw Error(ExitCode::usage, "recover: name a node, or give --cluster",
                    "Use: rmqha failover recover rabbit2, or: rmqha failover recover --cluster");
    }
    auto const& settings = context.settings();
    auto const known = known_nodes(context);
    auto const& nodes = known.names;
    recover::Wanted const wanted{.node = options.cluster ? "" : known_node(context, nodes, options.node),
                                 .force_boot = options.force_boot,
                                 .lost = options.lost,
                                 .rebalance = !options.no_rebalance,
                                 .seen = known.serving};
    auto const label = cluster_label(settings);
    auto const what = options.cluster ? "cluster " + label : wanted.node;
    auto const runner = make_runner(context, nodes);
    auto const journal = journal_of(context, "recovery");
    if (context.dry_run()) {
        return foresee(context, *runner, nodes, wanted, recover::unfinished(journal, context.clock.wall()), what);
    }
    auto const agrees = [&](procedure::Step const& step) { return context.confirmed(question_of(step)); };
    recover::Outcome outcome;
    run_procedure(context, {.runner = *runner, .journal = journal, .timeout = k_recover_time, .agrees = agrees},
                  [&](procedure::World const& world) { outcome = recover::recover(nodes, wanted, world); });
    RecoveryReport report{
        .what = what, .dry_run = false, .entries = {}, .stuck = outcome.stuck, .facts = outcome.facts};
    for (auto const& [step, problem] : outcome.taken) {
        report.entries.push_back({step, command_lines(step.commands, *runner), problem});
    }
    if (outcome.stuck) {
        report.remedy = command_lines(outcome.stuck->commands, *runner);
    }
    if (auto const& step = outcome.not_agreed) {
        report.stuck = {step->node, step->reason, fmt::format("You declined the step \"{}\".", step->code)};
    }
    return answer(context, report);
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
        .excludes(node);
    sub.add_text("--lost", options->lost, "NODE",
                 "give up a member that is permanently lost, such as rabbit@rabbit3; repeat for more")
        .excludes(node);
    sub.add_flag("--no-rebalance", options->no_rebalance, "do not rebalance queue leaders");
    sub.set_examples({{"rmqha failover recover rabbit2 --dry-run", "show the steps as commands that you can run"},
                      {"rmqha failover recover rabbit2 --yes", "do not ask, even before data is lost"},
                      {"rmqha failover recover --cluster", "after a power failure"}});
    sub.set_action(Effect::plans, recover_nodes, options);
}

} // namespace rmqha::cmd
