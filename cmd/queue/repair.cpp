#include "cmd/cli/change.hpp"
#include "cmd/cli/options.hpp"
#include "cmd/cli/own_nodes.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/cli/typed_hints.hpp"
#include "cmd/cli/zones.hpp"
#include "cmd/queue/commands.hpp"

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "output/json.hpp"
#include "queues/repairer.hpp"
#include "session/tags.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <utility>

namespace rmqha::cmd {

namespace {

using queues::RepairStep;

constexpr char const* k_complete = "whole"; ///< the JSON's outcome when nothing is missing

struct RepairOptions {
    queues::Choice choice;
    std::size_t target = 3;
    bool ignore_zones = false;
};

void tell(Context& context, management::Queue const& queue, std::string const& outcome, queues::Repair const& repair)
{
    if (context.wants_table()) {
        auto const down = repair.down.empty() ? "" : fmt::format("; down: {}", fmt::join(repair.down, ", "));
        context.console.answer_line(fmt::format("{}: {}{}", health::queue_label(queue),
                                                outcome == k_complete ? "no members are missing" : outcome, down));
        return;
    }
    auto json = output::document({{"vhost", queue.vhost},
                                  {"name", queue.name},
                                  {"outcome", outcome},
                                  {"steps", nlohmann::ordered_json::array()}});
    if (!repair.down.empty()) {
        json["down"] = repair.down;
    }
    if (!repair.members.empty()) {
        json["critical_zones"] = repair.critical_zones;
    }
    for (auto const& step : repair.steps) {
        json["steps"].push_back({{"kind", step.kind == RepairStep::Kind::add ? "add" : "remove"}, {"node", step.node}});
    }
    context.console.answer(output::to_text(with_changed(context, json, !repair.steps.empty()), false));
}

std::string steps_text(std::vector<RepairStep> const& steps)
{
    std::vector<std::string> words;
    std::ranges::transform(steps, std::back_inserter(words), queues::step_text);
    return fmt::format("{}", fmt::join(words, ", then "));
}

void warn_of_zones(output::Console& console, zones::Layout const& layout)
{
    if (!layout.unknown.empty()) {
        console.error("members are not spread over zones: " + layout.unknown_text(),
                      fmt::format("Use --ignore-zones, or {}.", zones::k_zone_remedy));
    } else if (layout.nodes.size() == 2) {
        console.warn("the cluster has only two zones: each queue loses its majority with one of them");
    } else if (layout.nodes.size() == 1) {
        console.warn("all nodes are in one zone: no queue survives its loss");
    }
}

ExitStatus repair(Context& context, RepairOptions const& options)
{
    check_queue_choice(options.choice);
    auto const make_plan = [&] {
        return queues::plan_repairs(
            context, options.choice,
            {.target = options.target, .locate = options.ignore_zones ? nullptr : zone_locator(context)});
    };
    auto const plan = make_plan();
    auto const& jobs = plan.jobs;
    auto& console = context.console;
    warn_of_zones(console, plan.zones);
    auto const depends_on_zone = [&](queues::RepairJob const& job) {
        return plan.zones.nodes.size() > 2 && !job.repair.critical_zones.empty();
    };
    if (jobs.empty()) {
        console.note("no quorum queue or stream matches, or none that this user may see: nothing to do");
    }
    std::size_t to_do = 0;
    std::size_t not_done = 0; // queues that are not as wanted in the end
    for (auto const& job : jobs) {
        auto const label = health::queue_label(job.listed.queue);
        if (!job.repair.refusal.empty()) {
            ++not_done;
            console.error(fmt::format("{}: {}", label, job.repair.refusal), job.repair.remedy);
        } else if (job.repair.steps.empty() && job.repair.short_of == 0) {
            tell(context, job.listed.queue, k_complete, job.repair);
        } else if (!job.repair.steps.empty()) {
            ++to_do;
        }
        if (job.repair.short_of > 0) {
            ++not_done;
            console.error(fmt::format("{}: {} more {} needed, but no running node is left for {}", label,
                                      job.repair.short_of, job.repair.short_of == 1 ? "member is" : "members are",
                                      job.repair.short_of == 1 ? "it" : "them"),
                          "Bring back nodes (also from maintenance) or add new ones, or lower --target.");
        } else if (depends_on_zone(job)) {
            ++not_done;
            console.error(fmt::format("{}: it will not survive the loss of zone {}: {}", label,
                                      fmt::join(job.repair.critical_zones, " or "), job.repair.zone_obstacle),
                          job.repair.down.empty()
                              ? "A higher, odd --target or more nodes in other zones may help; see also --ignore-zones."
                              : "Bring back the nodes that are down, then run the same command again.");
        }
    }
    for (auto const& job : jobs) {
        for (auto const& step : job.repair.steps) {
            if (job.listed.queue.type == "stream" && step.spreads && step.kind == RepairStep::Kind::remove) {
                console.warn(fmt::format("{}: its AMQP consumers on {} will have to connect to another node",
                                         health::queue_label(job.listed.queue), step.node));
            }
        }
        if (!job.repair.steps.empty() && context.dry_run()) {
            tell(context, job.listed.queue, "would " + steps_text(job.repair.steps), job.repair);
        } else if (!job.repair.steps.empty()) {
            console.note(
                fmt::format("{}: about to {}", health::queue_label(job.listed.queue), steps_text(job.repair.steps)));
        }
    }
    bool changed = context.dry_run() && to_do > 0; // would be, then
    auto const apply = [&] {
        auto const runner = make_runner(context);
        queues::Repairer repairer(context, *runner);
        repairer.before_tools([&] { require_own_nodes(context, *runner); });
        std::size_t done = 0;
        try {
            repairer.apply(jobs, [&](queues::RepairJob const& job, bool repaired) {
                if (repaired) {
                    tell(context, job.listed.queue, "repaired", job.repair);
                }
                done += repaired ? 1U : 0U;
                // One that is short of nodes or zones is counted already.
                not_done += !repaired && job.repair.short_of == 0 && !depends_on_zone(job) ? 1U : 0U;
            });
        } catch (...) {
            console.clear_progress();
            console.note(fmt::format("{} of {} queues are done; run the same command again for the rest", done, to_do));
            throw;
        }
        changed = repairer.changed();
        return base::ExitCode::ok;
    };
    if (to_do > 0 && !context.dry_run()) {
        session::require_tag(context, "changing the members of a queue", "administrator");
        bool is_first = true;
        auto const change_plan = [&] {
            ChangePlan made{.question = "repair " + base::counted(to_do, "queue")};
            for (auto const& job : std::exchange(is_first, false) ? jobs : make_plan().jobs) {
                if (!job.repair.steps.empty()) {
                    made.subjects.insert(
                        fmt::format("{}: {}", health::queue_label(job.listed.queue), steps_text(job.repair.steps)));
                }
            }
            return made;
        };
        if (auto const status = run_change(context, {.plan = change_plan, .apply = apply}); status.code != 0) {
            return status;
        }
    }
    for (auto const& vhost : plan.other_vhosts) {
        auto const text =
            base::advice("vhost \"{}\" has queues to repair, too: {}", vhost,
                         base::command("rmqha queue repair --all --vhost {} --target {}", vhost, options.target));
        context.settings().vhost_given || !context.settings().only_vhosts.empty() ? console.note(text)
                                                                                  : console.warn_incomplete(text);
    }
    if (not_done == 0 && !plan.zones.unknown.empty()) {
        return base::ExitCode::partial;
    }
    return not_done == 0                         ? base::ExitCode::ok
           : not_done == jobs.size() && !changed ? base::ExitCode::no
                                                 : base::ExitCode::partial;
}

} // namespace

void add_queue_repair(Command queue)
{
    auto const options = std::make_shared<RepairOptions>();
    auto const sub = queue.add_command(
        "repair", "Add missing members to quorum queues and streams, and remove those on former nodes; asks first");
    add_queue_choice(sub, options->choice, "all quorum queues and streams of the vhost");
    sub.add_number("--target", options->target, {.low = 1, .high = 99}, "number of members (default 3)");
    sub.add_flag("--ignore-zones", options->ignore_zones, "do not spread the members over the zones of the nodes");
    sub.set_examples({{"rmqha queue repair orders --dry-run", "show which members are missing"},
                      {"rmqha queue repair --all --target 3 --yes", "after replacing a node"}});
    sub.set_action({needs::k_api | Need::heartbeat | Need::hosts, Effect::changes, Scope::vhost}, repair, options);
}

} // namespace rmqha::cmd
