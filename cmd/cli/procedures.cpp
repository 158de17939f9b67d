#include "cmd/cli/procedures.hpp"

#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/typed_hints.hpp"

#include "health/snapshots.hpp"
#include "output/wait_reporter.hpp"
#include "procedure/lock.hpp"
#include "safety/gate.hpp"
#include "safety/observation.hpp"
#include "safety/replicas.hpp"

#include <fmt/format.h>

#include <utility>

namespace rmqha::cmd {
namespace {

/// The other clients of the nodes that a procedure stops.
class StepCosts {
public:
    explicit StepCosts(Context& context) : m_context(context), m_gate(context) {}

    /// Without figures, so that it is the same loss after a question as before it. A cluster that needs a procedure
    /// may not answer; that is no reason for another question.
    std::string of(procedure::Step const& step)
    {
        auto const nodes = procedure::nodes_stopped_by(step);
        if (nodes.empty()) {
            return {};
        }
        auto const harms = safety::deletions_by(m_context, {.nodes = nodes}, {.timeout = k_timeout});
        if (!harms.empty() && harms.front().queue.empty()) {
            m_context.console.detail(fmt::format("{} were {}", harms.front().object, harms.front().reason));
            return {};
        }
        m_gate.announce(harms);
        if (!m_replicas && !m_context.dry_run()) {
            m_replicas = safety::replicas_of(health::Snapshots(m_context, {}).take(m_context.clock.now() + k_timeout));
        }
        auto const losses = safety::losses_among(harms);
        return losses.empty() ? ""
                              : fmt::format("messages of {}{}", losses.front().object,
                                            losses.size() > 1 ? " and of other queues" : "");
    }

    /// Of the queues, before the first node was stopped.
    safety::Replicas replicas() const { return m_replicas.value_or(safety::Replicas{}); }

private:
    static constexpr auto k_timeout = std::chrono::seconds(5);

    Context& m_context;
    safety::Gate m_gate;
    std::optional<safety::Replicas> m_replicas;
};

} // namespace

procedure::Journal journal_of(Context& context, std::string event)
{
    return {base::History(base::History::default_file()), cluster_label(context.settings()), std::move(event)};
}

std::vector<base::FileLock> lock_nodes(Context& context)
{
    return procedure::lock_out_others(base::state_home() / "failover", config::labels(context.settings().nodes));
}

void run_procedure(Context& context, ProcedureOptions const& options,
                   std::function<void(procedure::World&)> const& work)
{
    auto const locks = options.dry_run ? std::vector<base::FileLock>{} : lock_nodes(context);
    if (!options.dry_run) {
        require_own_nodes(context, options.runner);
    }
    auto& console = context.console;
    output::WaitReporter waits(console, context.clock);
    console.progress("checking the nodes");
    procedure::World world{.runner = options.runner,
                           .clock = context.clock,
                           .stop = context.stop,
                           .deadline = context.deadline(options.timeout),
                           .agrees = options.agrees,
                           .begins =
                               [&](auto const& step) {
                                   console.note(fmt::format("{} {}: {}", step.code, step.node, step.reason));
                                   waits.reset();
                               },
                           .waits = [&](auto const& reason) { waits.waiting(reason); },
                           .failed = [&](auto const& /*step*/, auto const& problem) { console.warn(problem); },
                           .journal = &options.journal,
                           .subject = options.subject,
                           .dry_run = options.dry_run};
    StepCosts costs(context);
    if (options.has_bystanders) {
        world.costs_others = [&](auto const& step) { return costs.of(step); };
        world.restore = [&] { safety::restore_replicas(context, costs.replicas()); };
    }
    work(world);
    console.clear_progress();
}

void add_context_option(Context& context, std::optional<procedure::Stuck>& stuck)
{
    if (stuck) {
        stuck->remedy = with_context_option(context, stuck->remedy);
    }
}

Option add_resume(Command command, bool& resume)
{
    return command.add_flag("--resume", resume, "Only continue an interrupted run; exit with 1 if there is none");
}

base::Error nothing_to_resume()
{
    return {base::ExitCode::no, "--resume: no interrupted run found",
            "See `rmqha failover history`. To start a new run, leave out --resume."};
}

} // namespace rmqha::cmd
