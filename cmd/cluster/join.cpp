#include "cmd/cli/differences.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/rules.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/members_page.hpp"

#include "base/advice.hpp"
#include "health/snapshots.hpp"
#include "queues/repairer.hpp"
#include "recover/queue_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <variant>

namespace rmqha::cmd {
namespace {

using base::Error;
using base::ExitCode;
using namespace std::chrono_literals;

constexpr base::milliseconds k_join_time = 30min; ///< when no --deadline says otherwise
constexpr auto k_queues_time = 20s;               ///< for the management API to list the queues

struct JoinOptions {
    std::string node;
    std::string to;
    bool discard_data = false;
    bool no_replicas = false;
    std::string emit;
    bool resume = false;
};

/// The queues of the cluster that the node joins. Throws when they are not known, or of another cluster.
queues::View queues_of(Context& context, std::string const& peer)
{
    constexpr auto* k_without = "To join without giving queues members on the new node: --no-replicas";
    try {
        auto view =
            queues::view_of(health::Snapshots(context, {.traffic = false, .stream_members = queues::is_replicated})
                                .take(context.clock.now() + k_queues_time),
                            health::rules_of(context.settings()));
        check_all_visible(view);
        if (!members_of(view).contains(peer)) {
            throw Error(ExitCode::usage, fmt::format("{} is in another cluster than the nodes of this context", peer),
                        "Name nodes of its cluster: --node, or --context.");
        }
        return view;
    } catch (Error const& error) {
        throw Error(error.code(), error.what(), base::advice("{}\n{}", error.hint(), k_without));
    }
}

/// Returns how many queues got no member. Until all have one, the join counts as unfinished.
std::size_t add_replicas(Context& context, runner::Runner& runner, JoinOptions const& nodes,
                         procedure::Journal const& journal)
{
    journal.write({.node = nodes.node, .to = "replicas", .state = "begun"}, context.clock.wall());
    auto const failed = queues::add_replicas_on(context, runner, queues_of(context, nodes.to), nodes.node);
    if (failed == 0) {
        journal.write({.node = nodes.node, .to = "done", .state = "closed"}, context.clock.wall());
    }
    return failed;
}

/// `cluster forget` disables the unit, and so do RPM packages.
void warn_unless_enabled(Context& context, runner::Runner& runner, std::string const& node)
{
    std::optional<runner::Supervision> unit;
    try {
        unit = runner.status(node, context.clock.now() + std::chrono::minutes(1), context.stop).supervision;
    } catch (Error const& error) { // it has joined all the same
        context.console.warn(fmt::format("cannot check whether the node starts when its host boots: {}", error.what()));
    }
    if (unit && unit->autostart && !unit->autostart->enabled) {
        context.console.warn(fmt::format("{} does not start when its host boots. To change that: {}", node,
                                         runner.describe(node, unit->autostart->enable)));
    }
}

ExitCode join_cluster(Context& context, JoinOptions const& options)
{
    auto const known = known_nodes(context);
    auto const joiner = known_or_new_node(context, known.names, options.node);
    auto const peer = known_or_new_node(context, known.names, options.to);
    if (joiner == peer) {
        throw Error(ExitCode::usage, fmt::format("{}: a node cannot join itself", joiner),
                    "Name a member of the cluster it is to join: --to NODE");
    }
    bool const plans = context.dry_run() || !options.emit.empty();
    auto const runner = make_runner(context, known.names);
    auto const journal = journal_of(context, "join");
    bool const unfinished = journal.is_unfinished(joiner);
    if (options.resume && !unfinished) {
        throw nothing_to_resume();
    }
    std::optional<MembersReport::Replicas> replicas;
    auto const count_replicas = [&] { // before anything is changed
        if (!options.no_replicas && !replicas) {
            replicas.emplace(
                MembersReport::Replicas{.wanted = queues::plan_replicas_on(queues_of(context, peer), joiner).size()});
        }
    };
    auto const plan_of = [&](procedure::Step const& step) {
        return ChangePlan{.question = fmt::format("delete {} on {}", step.loss, joiner)};
    };
    procedure::Outcome outcome;
    std::optional<recover::Comparison> comparison;
    auto const join = [&](procedure::World& world) {
        recover::QueueCheck check(world, {.nodes = {peer}, .resumes = unfinished});
        world.begins = [&, report = world.begins](auto const& step) {
            count_replicas();
            report(step);
        };
        outcome = membership::join(joiner, peer, {.discard_data = options.discard_data}, world);
        if (!options.emit.empty() && outcome.done()) {
            return;
        }
        auto const removes = [](auto const& taken) { return recover::removal_in(taken.step).has_value(); };
        if (!plans && std::ranges::any_of(outcome.taken, removes)) { // its earlier members went with that
            replicas.reset();
        }
        if ((context.dry_run() && !outcome.taken.empty()) ||
            (outcome.done() && (unfinished || !outcome.taken.empty()))) {
            count_replicas();
        }
        if (replicas && replicas->wanted > 0 && outcome.done() && !plans) {
            replicas->failed = add_replicas(context, *runner, {.node = joiner, .to = peer}, journal);
        }
        comparison = outcome.done() ? check.finish() : std::nullopt;
        if (outcome.done() && !plans) {
            warn_unless_enabled(context, *runner, joiner);
        }
    };
    run_procedure(context,
                  {.runner = *runner,
                   .journal = journal,
                   .timeout = k_join_time,
                   .plan_of = plan_of,
                   .may_lose_queues = options.discard_data,
                   .subject = joiner,
                   .dry_run = plans},
                  join);
    if (!options.emit.empty() && outcome.done()) {
        auto script = script_of(outcome, *runner, fmt::format("{} joins the cluster of {}", joiner, peer));
        script.end =
            base::advice("Then run {} again: it checks the result.", base::command("rmqha cluster join")).text();
        answer(context, script);
        return ExitCode::ok;
    }
    add_context_option(context, outcome.stuck);
    auto report = members_report(outcome, *runner);
    report.node = joiner;
    report.member = outcome.done();
    report.dry_run = context.dry_run();
    report.replicas = replicas;
    report.comparison = comparison;
    report.end = report.entries.empty() ? fmt::format("is a member of the cluster of {} already", peer)
                 : !report.dry_run      ? fmt::format("is a member of the cluster of {}", peer)
                 : report.entries.front().step.code == "join"
                     ? fmt::format("would then be a member of the cluster of {}", peer)
                     : fmt::format("would then be checked, and join the cluster of {}", peer);
    answer(context, report);
    bool const is_partial = (replicas && replicas->failed > 0) || !is_healthy(comparison);
    return !outcome.done() ? ExitCode::no : is_partial ? ExitCode::partial : ExitCode::ok;
}

} // namespace

void add_cluster_join(Command cluster)
{
    auto const options = std::make_shared<JoinOptions>();
    auto const sub = cluster.add_command("join", "Add a node to a cluster, after checking that it fits");
    sub.add_text("node", options->node, "NODE", "Node to add: rabbit@rabbit4, or its host").required();
    sub.add_text("--to", options->to, "NODE", "Running member of the cluster").required();
    sub.add_flag("--discard-data", options->discard_data,
                 "Delete the queues, users and vhosts of that node; asks first")
        .consent();
    sub.add_flag("--no-replicas", options->no_replicas,
                 "Do not add members of quorum queues and streams on the new node");
    add_accept(sub, {k_lost_queues_key}, "let a member without data lose the queues that only it had");
    add_emit(sub, options->emit);
    add_resume(sub, options->resume);
    sub.set_examples({{"rmqha cluster join rabbit4 --to rabbit1 --dry-run", "check both, and show the commands"},
                      {"rmqha cluster join rabbit@rabbit4 --to rabbit@rabbit1", "then do it"}});
    sub.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, join_cluster, options);
}

} // namespace rmqha::cmd
