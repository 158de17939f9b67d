#include "cmd/cli/procedures.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cluster/cluster_file.hpp"
#include "cmd/cluster/commands.hpp"
#include "cmd/cluster/members_page.hpp"
#include "cmd/cluster/script.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "health/snapshots.hpp"
#include "membership/forming.hpp"
#include "runner/make.hpp"

#include <fmt/format.h>

#include <functional>
#include <memory>
#include <optional>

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

    procedure::World world(std::function<bool(procedure::Step const&)> agrees)
    {
        auto& console = m_context.console;
        return {.runner = *m_runner,
                .clock = m_context.clock,
                .stop = m_context.stop,
                .deadline = m_context.deadline(k_form_time),
                .agrees = std::move(agrees),
                .begins =
                    [&console](auto const& step) {
                        console.note(fmt::format("{} {}: {}", step.code, step.node, step.reason));
                    },
                .waits = [&console](auto const& reason) { console.progress(reason); },
                .failed = [&console](auto const& /*step*/, auto const& problem) { console.warn(problem); },
                .journal = &m_journal};
    }

    /// `end`: what is so after the steps.
    ExitCode show_plan(std::vector<procedure::Decision> const& plan, std::string const& end, std::string const& emit)
    {
        procedure::Outcome planned;
        for (auto const& decision : plan) {
            if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
                planned.taken.push_back({*step});
            } else if (auto const* const stuck = std::get_if<procedure::Stuck>(&decision)) {
                planned.stuck = *stuck;
            } else if (auto const* const wait = std::get_if<procedure::Wait>(&decision)) {
                planned.stuck = {wait->node, "it does not run yet", "Plan again once it does."};
            }
        }
        if (!emit.empty() && !planned.stuck) {
            answer(m_context, script_of(planned, *m_runner, fmt::format("cluster {}: {}", m_report.node, end)));
            return ExitCode::ok;
        }
        fill(planned);
        m_report.end = m_report.entries.empty() ? k_nothing : "would be " + end;
        return finish();
    }

    ExitCode show(procedure::Outcome const& outcome, std::string const& end)
    {
        m_context.console.clear_progress();
        fill(outcome);
        m_report.end = outcome.taken.empty() ? k_nothing : "is " + end;
        return finish();
    }

private:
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
    ClusterWork work(context, cluster.name, journal_for(context, "form", options));
    auto const world = work.world([&](auto const& step) {
        return context.confirmed(fmt::format("{} {}, and lose {}", step.code, step.node, step.loss));
    });
    membership::JoinWanted const wanted{.discard_data = options.discard_data};
    auto const end = "formed of " + base::counted(cluster.nodes.size(), "node");
    if (context.dry_run() || !options.emit.empty()) {
        return work.show_plan(membership::plan_form(cluster, wanted, world), end, options.emit);
    }
    auto const locks = lock_nodes(context);
    auto const outcome = membership::form(cluster, wanted, world);
    for (auto const& taken : outcome.taken) {
        if (taken.step.code == "settings") {
            context.console.note("settings of members take effect at their next start: rmqha cluster rolling-restart");
            break;
        }
    }
    return work.show(outcome, end);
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
    bool agreed = false; // to all of it: each step loses the same
    auto const world = work.world([&](auto const& step) {
        agreed = agreed || context.confirmed(fmt::format("dissolve cluster {}, and delete {}", name, step.loss));
        return agreed;
    });
    constexpr auto* k_end = "dissolved: its nodes are stopped and empty";
    if (context.dry_run() || !options.emit.empty()) {
        return work.show_plan(membership::plan_dissolve(nodes, world), k_end, options.emit);
    }
    auto const locks = lock_nodes(context);
    return work.show(membership::dissolve(nodes, world), k_end);
}

} // namespace

void add_cluster_form(Command cluster)
{
    auto const options = std::make_shared<FormOptions>();
    auto const form = cluster.add_command("form", "Form a cluster of nodes on your own hosts, as described in a file");
    form.add_text("file", options->file, "FILE", "Description of the cluster: nodes, plugins and settings (TOML)")
        .required();
    form.add_flag("--discard-data", options->discard_data, "Delete the data of nodes that join; asks first");
    add_emit(form, options->emit);
    add_resume(form, options->resume);
    form.set_examples(
        {{"rmqha cluster form prod.toml --dry-run", "check the nodes, and show the steps"},
         {"rmqha cluster form prod.toml", "run them; the second time, there is nothing to do"},
         {"rmqha cluster form prod.toml --emit sh > form.sh", "the same steps, to read and run yourself"}});
    form.set_action(Effect::plans, form_cluster, options);

    auto const ends = std::make_shared<FormOptions>();
    auto const dissolve = cluster.add_command("dissolve", "Dissolve a cluster and delete all its data; asks first");
    dissolve.add_text("file", ends->file, "[FILE]", "The same file as for form (default: the cluster of the context)");
    add_emit(dissolve, ends->emit);
    add_resume(dissolve, ends->resume);
    dissolve.set_examples({{"rmqha cluster dissolve prod.toml --dry-run", "what is lost, and the steps"}});
    dissolve.set_action(Effect::plans, dissolve_cluster, ends);
}

} // namespace rmqha::cmd
