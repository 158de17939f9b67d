#include "cmd/cli/differences.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/members_page.hpp"

#include "base/advice.hpp"
#include "health/snapshots.hpp"
#include "health/unreached.hpp"
#include "maintenance/step_costs.hpp"
#include "recover/look.hpp"
#include "recover/queue_check.hpp"
#include "topology/counter.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

constexpr base::milliseconds k_forget_time = 30min; ///< when no --deadline says otherwise
constexpr auto k_stop_facts_time = 20s;             ///< for the management API to list queues and their members
constexpr auto k_startup_gaps_time = 10s;           ///< for nodes that have just started to report everything

struct ForgetOptions {
    std::string node;
    bool force = false;
    std::string emit;
    bool resume = false;
};

/// What the cluster's queues have on this node; why that is not known, when it is not.
void add_queues(Context& context, membership::ForgetFacts& facts)
{
    try {
        auto collecting = health::collect_options(context, {});
        collecting.deadline = context.clock.now() + k_stop_facts_time;
        auto stop_facts = safety::collect_stop_facts(collecting, context.transport(), context.stop);
        fail_unless_reached(stop_facts.snapshot);
        facts.seen = stop_facts.snapshot.running;
        if (!stop_facts.snapshot.queues) {
            facts.no_objections = stop_facts.snapshot.queues_source;
            return;
        }
        facts.has_streams = std::ranges::count(*stop_facts.snapshot.queues, "stream", &health::Queue::type) > 0;
        stop_facts.delayed =
            topology::Counter(context, k_stop_facts_time).count_delayed(std::nullopt).value_or(stop_facts.delayed);
        facts.objections = membership::objections_to_leaving(std::move(stop_facts), facts.leaver,
                                                             facts.nodes.node(facts.leaver).serves);
    } catch (Error const& error) {
        facts.no_objections = error.what();
    }
}

/// Nodes that have just started leave gaps in what the cluster reports: those are waited out until `settled`.
void add_settled_queues(Context& context, membership::ForgetFacts& facts, base::TimePoint settled)
{
    auto const has_gaps = [](membership::ForgetFacts const& seen) {
        return !seen.objections ||
               std::ranges::count(*seen.objections, health::Severity::unknown, &safety::Objection::severity) > 0;
    };
    auto const without_queues = facts;
    add_queues(context, facts);
    while (has_gaps(facts) && facts.nodes.node(facts.leaver).serves && context.clock.now() < settled) {
        context.clock.sleep_until(context.clock.now() + 1s, context.stop);
        facts = without_queues;
        add_queues(context, facts);
    }
}

ExitCode forget_node(Context& context, ForgetOptions const& options)
{
    auto const known = known_nodes(context);
    auto const leaver = known_or_new_node(context, known.names, options.node);
    auto nodes = known.names;
    if (!recover::contains(nodes, leaver)) {
        nodes.push_back(leaver);
    }
    bool const plans = context.dry_run() || !options.emit.empty();
    auto const runner = make_runner(context, known.names);
    auto const journal = journal_of(context, "forget");
    if (options.resume && !journal.is_unfinished(leaver)) {
        throw nothing_to_resume();
    }
    std::optional<base::TimePoint> settled;
    auto const look = [&] {
        membership::ForgetFacts facts{
            .nodes = recover::look_at_all(*runner, nodes, context.clock.now() + 1min, context.clock, context.stop),
            .leaver = leaver};
        auto const& node = facts.nodes.node(leaver);
        facts.finds_back = node.unreached.empty() && !node.places.settings.empty() &&
                           runner->run(leaver,
                                       {.argv = {"test", "-f", node.places.settings},
                                        .input = {},
                                        .deadline = context.clock.now() + 1min},
                                       context.stop)
                                   .status == 0;
        settled = settled.value_or(context.clock.now() + (options.force ? 0s : k_startup_gaps_time));
        add_settled_queues(context, facts, *settled);
        return facts;
    };
    auto const plan_of = [&](procedure::Step const& step) {
        return ChangePlan{.question = fmt::format("remove {} from its cluster, and lose {}", leaver, step.loss)};
    };
    maintenance::StepCosts costs(context, maintenance::UncheckedQueues::are_a_loss, context.accepted());
    procedure::Outcome outcome;
    std::optional<recover::Comparison> comparison;
    auto const leave = [&](procedure::World& world) {
        auto others = nodes;
        std::erase(others, leaver);
        recover::QueueCheck check(
            world,
            {.nodes = others, .resumes = journal.is_unfinished(leaver), .lost = recover::LostQueues::stay_deleted});
        outcome = membership::forget(look, {.force = options.force}, world);
        comparison = outcome.done() ? check.finish() : std::nullopt;
    };
    run_procedure(context,
                  {.runner = *runner,
                   .journal = journal,
                   .timeout = k_forget_time,
                   .plan_of = plan_of,
                   .may_lose_queues = options.force,
                   .subject = leaver,
                   .dry_run = plans,
                   .costs = &costs},
                  leave);
    if (!options.emit.empty() && outcome.done()) {
        auto script = script_of(outcome, *runner, fmt::format("{} leaves its cluster", leaver));
        script.end = base::advice("Then run {} again: it checks that no queue still lists the node as a member.",
                                  base::command("rmqha cluster forget"))
                         .text();
        answer(context, script);
        return ExitCode::ok;
    }
    add_context_option(context, outcome.stuck);
    auto report = members_report(outcome, *runner);
    report.node = leaver;
    report.comparison = comparison;
    report.member = !outcome.done();
    report.dry_run = context.dry_run();
    report.end = report.entries.empty() ? "is not a member of the cluster"
                 : report.dry_run       ? "would then no longer be a member of the cluster"
                                        : "is no longer a member of the cluster";
    answer(context, report);
    return !outcome.done() ? ExitCode::no : is_healthy(comparison) ? ExitCode::ok : ExitCode::partial;
}

} // namespace

void add_cluster_forget(Command cluster)
{
    auto const options = std::make_shared<ForgetOptions>();
    auto const sub = cluster.add_command("forget", "Remove a node from its cluster, and delete its data; asks first");
    sub.add_text("node", options->node, "NODE", "Node to remove: rabbit@rabbit4, or its host").required();
    sub.add_flag("--force", options->force,
                 "Remove it even if queues lose their majority or their only replica, or delayed messages are lost")
        .consent();
    add_accepted_losses(sub, {k_lost_queues_key});
    add_emit(sub, options->emit);
    add_resume(sub, options->resume);
    sub.set_examples({{"rmqha cluster forget rabbit4 --dry-run", "what queues would lose, and the commands"},
                      {"rmqha cluster forget rabbit@rabbit4 --yes", "asks nothing"}});
    sub.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, forget_node, options);
}

} // namespace rmqha::cmd
