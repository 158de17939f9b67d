#include "cmd/cli/procedures.hpp"

#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/typed_hints.hpp"

#include "base/advice.hpp"
#include "incident/recent_causes.hpp"
#include "maintenance/step_costs.hpp"
#include "output/wait_reporter.hpp"
#include "procedure/lock.hpp"

#include <fmt/format.h>

#include <future>
#include <utility>

namespace rmqha::cmd {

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
    std::vector<std::unique_ptr<runner::Stream>> host_locks;
    if (!options.dry_run) {
        auto locking = std::async(std::launch::async, [&] { return options.runner.lock_hosts(context.stop); });
        require_own_nodes(context, options.runner);
        host_locks = locking.get();
    }
    if (context.assumes_yes()) { // a procedure asks every node, also those that the cluster cannot spare just now
        options.runner.set_consent({});
    }
    auto& console = context.console;
    output::WaitReporter waits(console, context.clock);
    console.progress("checking the nodes");
    procedure::World world{.runner = options.runner,
                           .clock = context.clock,
                           .stop = context.stop,
                           .deadline = context.deadline(options.timeout),
                           .agrees = {},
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
    world.diagnosis = [&](std::string const& node) {
        console.progress("reading the log of " + node);
        return incident::recent_causes(options.runner, node,
                                       {context.clock.now() + std::chrono::minutes(1), context.stop});
    };
    if (options.plan_of) {
        world.agrees = [&](procedure::Step const& step) {
            for (auto const& queue : step.lost_queues) {
                console.warn(fmt::format("will be lost from {}", queue.text));
            }
            auto plan = options.plan_of(step);
            if (!step.lost_queues.empty() && !options.may_lose_queues) {
                plan.obstacles.push_back(
                    {k_lost_queues_key, fmt::format("{} {} would lose {}", step.code, step.node, step.loss)});
            }
            plan.harms = options.costs != nullptr ? options.costs->losses() : safety::Harms{};
            return agree_to_step(context, plan);
        };
    }
    if (options.costs != nullptr) {
        world.costs_others = [&](auto const& step) { return options.costs->of(step); };
        if (!options.dry_run) {
            world.restore = [&] { options.costs->restore_replicas(); };
        }
    }
    auto const act = [&]() -> ExitStatus {
        work(world);
        return base::ExitCode::ok;
    };
    run_change(context, {.preview = act, .apply = act});
    console.clear_progress();
}

void add_context_option(Context& context, std::optional<procedure::Stuck>& stuck)
{
    if (stuck) {
        stuck->remedy = stuck->remedy.reaching(context.console.reach());
    }
}

Option add_resume(Command command, bool& resume)
{
    return command.add_flag("--resume", resume, "Only continue an interrupted run; exit with 1 if there is none");
}

base::Error nothing_to_resume()
{
    return {base::ExitCode::no, "--resume: no interrupted run found",
            base::advice("See `{}`. To start a new run, leave out --resume.", base::command("rmqha failover history"))};
}

} // namespace rmqha::cmd
