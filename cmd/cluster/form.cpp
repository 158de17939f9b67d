#include "cmd/cli/differences.hpp"
#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cluster/cluster_file.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/members_page.hpp"
#include "cmd/cluster/script.hpp"
#include "cmd/page/comparison.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "membership/forming.hpp"
#include "recover/queue_check.hpp"
#include "runner/make.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace rmqha::cmd {
namespace {

using base::ExitCode;

constexpr base::milliseconds k_form_time = std::chrono::hours(1); ///< when no --deadline says otherwise

struct FormOptions {
    std::string file;
    bool discard_data = false;
    std::string emit;
    bool resume = false;
};

/// What both commands do: plan, write the plan as a script, or do it.
class ClusterWork {
public:
    ClusterWork(Context& context, std::string name, procedure::Journal journal)
        : m_context(context),
          m_report{.node = std::move(name), .end = {}},
          m_journal(std::move(journal)),
          m_runner(make_runner(context, runner_names(context)))
    {
        m_report.dry_run = context.dry_run();
    }

    /// Shows the steps of `plan` in a dry run or with --emit, else the outcome of `apply`.
    struct Actions {
        std::function<ChangePlan(procedure::Step const&)> plan_of;
        bool may_lose_queues;
        std::function<std::vector<procedure::Decision>(procedure::World&)> plan;
        std::function<procedure::Outcome(procedure::World&)> apply;
    };

    /// `end`: what is so after the steps.
    ExitCode run(Actions const& actions, std::string const& end, std::string const& emit)
    {
        bool const plans = m_context.dry_run() || !emit.empty();
        std::vector<procedure::Decision> plan;
        procedure::Outcome outcome;
        run_procedure(m_context,
                      {.runner = *m_runner,
                       .journal = m_journal,
                       .timeout = k_form_time,
                       .plan_of = actions.plan_of,
                       .may_lose_queues = actions.may_lose_queues,
                       .dry_run = plans},
                      [&](procedure::World& world) {
                          if (plans) {
                              plan = actions.plan(world);
                          } else {
                              outcome = actions.apply(world);
                          }
                      });
        return plans ? show_plan(plan, end, emit) : show(outcome, end);
    }

private:
    ExitCode show_plan(std::vector<procedure::Decision> const& plan, std::string const& end, std::string const& emit)
    {
        procedure::Outcome planned;
        for (auto const& decision : plan) {
            if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
                planned.taken.push_back({*step});
            } else if (auto const* const stuck = std::get_if<procedure::Stuck>(&decision)) {
                planned.stuck = *stuck;
            } else if (auto const* const wait = std::get_if<procedure::Wait>(&decision)) {
                planned.stuck = {wait->node, "it is not running yet", "Plan again when the node is running."};
            }
        }
        // What a node holds shows only once it runs.
        auto const* const last = plan.empty() ? nullptr : std::get_if<procedure::Step>(&plan.back());
        if (last != nullptr && !emit.empty()) {
            planned.stuck = {last->node, last->reason,
                             "The further steps are not known yet. Start the nodes, and plan again."};
        }
        if (!emit.empty() && !planned.stuck) {
            answer(m_context, script_of(planned, *m_runner, fmt::format("cluster {}: {}", m_report.node, end)));
            return ExitCode::ok;
        }
        fill(planned);
        m_report.is_complete = last == nullptr;
        m_report.end = m_report.entries.empty() ? k_nothing
                       : last == nullptr        ? "would be " + end
                                         : "needs further steps, which are known only when its nodes are running";
        return finish();
    }

    ExitCode show(procedure::Outcome const& outcome, std::string const& end)
    {
        fill(outcome);
        m_report.end = outcome.taken.empty() ? k_nothing : "is " + end;
        return finish();
    }

    static std::vector<std::string> runner_names(Context& context) { return runner::node_names(context.settings()); }

    static constexpr auto* k_nothing = "is already as it should be: nothing to do";

    void fill(procedure::Outcome const& outcome)
    {
        auto report = members_report(outcome, *m_runner);
        report.node = m_report.node;
        report.dry_run = m_report.dry_run;
        m_report = std::move(report);
    }

    ExitCode finish()
    {
        m_report.member = !m_report.stuck;
        answer_for_cluster(m_context, m_report);
        return m_report.stuck ? ExitCode::no : ExitCode::ok;
    }

    Context& m_context;
    MembersReport m_report;
    procedure::Journal m_journal;
    std::unique_ptr<runner::Runner> m_runner;
};

procedure::Journal journal_for(Context& context, char const* event, FormOptions const& options)
{
    auto journal = journal_of(context, event);
    if (options.resume && !journal.is_unfinished()) {
        throw nothing_to_resume();
    }
    return journal;
}

ExitCode form_cluster(Context& outer, FormOptions const& options)
{
    ClusterFile file(outer, options.file);
    auto& context = file.context();
    require_hosts(context);
    auto const& cluster = file.blueprint();
    if (auto const own = cluster.settings.find("cluster_partition_handling");
        cluster.nodes.size() == 2 &&
        (own != cluster.settings.end() ? own->second : cluster.partition_handling) == "pause_minority") {
        context.console.warn(
            "two nodes have no majority when one is down: with pause_minority the other pauses too, and "
            "quorum queues and Khepri stop in any case; add a third node");
    }
    ClusterWork work(context, cluster.name, journal_for(context, "form", options));
    membership::JoinWanted const wanted{.discard_data = options.discard_data};
    auto const plan_of = [](procedure::Step const& step) {
        return ChangePlan{.question = step.code == "configure"
                                          ? fmt::format("restart {} to configure it, and lose {}", step.node, step.loss)
                                          : fmt::format("{} {}, and lose {}", step.code, step.node, step.loss)};
    };
    auto const plan = [&](procedure::World& world) {
        recover::QueueCheck check(world, {});
        auto decisions = membership::plan_form(cluster, wanted, world);
        for (auto& decision : decisions) {
            if (auto* const step = std::get_if<procedure::Step>(&decision)) {
                world.completes(*step);
            }
        }
        return decisions;
    };
    auto const apply = [&](procedure::World& world) {
        recover::QueueCheck check(world, {}); // a member that has lost its data is removed first
        auto const formed = membership::form(cluster, wanted, world);
        auto outcome = formed.outcome;
        auto const comparison = outcome.done() ? check.finish() : std::nullopt;
        for (auto const& change : comparison.value_or(recover::Comparison{}).changes) {
            is_healthy(comparison) ? context.console.warn(change.text) : context.console.warn_incomplete(change.text);
        }
        if (!formed.not_restarted.empty() ||
            std::ranges::any_of(outcome.taken, [](auto const& taken) { return taken.step.code == "settings"; })) {
            context.console.note("settings of members take effect at their next start: " +
                                 base::command("rmqha cluster rolling-restart"));
        }
        if (outcome.done()) {
            file.save_context();
        }
        return outcome;
    };
    return work.run({.plan_of = plan_of, .may_lose_queues = options.discard_data, .plan = plan, .apply = apply},
                    "formed of " + base::counted(cluster.nodes.size(), "node"), options.emit);
}

ExitCode dissolve_cluster(Context& outer, FormOptions const& options)
{
    std::optional<ClusterFile> file;
    if (!options.file.empty()) {
        file.emplace(outer, options.file);
    }
    auto& context = file ? file->context() : outer;
    require_hosts(context);
    auto const nodes = file ? file->blueprint().nodes : known_names(context);
    auto const name = file ? file->blueprint().name : cluster_label(context.settings());
    ClusterWork work(context, name, journal_for(context, "dissolve", options));
    bool is_asked = false; // about all of it: each step loses the same, and a "no" ends the run
    auto const plan_of = [&](procedure::Step const& step) {
        return ChangePlan{.question = std::exchange(is_asked, true) ? "" : "dissolve it, and delete " + step.loss};
    };
    return work.run({.plan_of = plan_of,
                     .may_lose_queues = true,
                     .plan = [&](auto const& world) { return membership::plan_dissolve(nodes, world); },
                     .apply = [&](auto const& world) { return membership::dissolve(nodes, world); }},
                    "dissolved: its nodes are stopped and empty", options.emit);
}

} // namespace

void add_cluster_form(Command cluster)
{
    auto const options = std::make_shared<FormOptions>();
    auto const form = cluster.add_command("form", "Form a cluster of nodes on your own hosts, as described in a file");
    form.add_text("file", options->file, "FILE", "Description of the cluster: nodes, plugins and settings (TOML)")
        .required();
    form.add_flag("--discard-data", options->discard_data, "Delete the data of nodes that join; asks first").consent();
    add_accept(form, {k_lost_queues_key}, "let a member without data lose the queues that only it had");
    add_emit(form, options->emit);
    add_resume(form, options->resume);
    form.set_examples(
        {{"rmqha cluster form prod.toml --dry-run", "check the nodes, and show the steps"},
         {"rmqha cluster form prod.toml", "run them; the second time, there is nothing to do"},
         {"rmqha cluster form prod.toml --emit sh > form.sh", "the same steps, to read and run yourself"}});
    form.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, form_cluster, options);
}

void add_cluster_dissolve(Command cluster)
{
    auto const ends = std::make_shared<FormOptions>();
    auto const dissolve = cluster.add_command("dissolve", "Dissolve a cluster and delete all its data; asks first");
    dissolve.add_text("file", ends->file, "[FILE]", "The same file as for form (default: the cluster of the context)");
    add_emit(dissolve, ends->emit);
    add_resume(dissolve, ends->resume);
    dissolve.set_examples({{"rmqha cluster dissolve prod.toml --dry-run", "what is lost, and the steps"}});
    dissolve.set_action({needs::k_hosts, Effect::changes, Scope::nodes}, dissolve_cluster, ends);
}

} // namespace rmqha::cmd
