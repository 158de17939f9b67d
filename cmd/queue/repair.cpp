#include "queues/repair.hpp"

#include "cmd/cli/options.hpp"
#include "cmd/cli/runner.hpp"
#include "cmd/queue/commands.hpp"
#include "queues/member_changer.hpp"
#include "queues/members.hpp"
#include "queues/raft.hpp"
#include "session/management.hpp"

#include "base/shell.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <optional>

namespace rmqha::cmd {

namespace {

using queues::RepairStep;

constexpr base::milliseconds k_repair_time = std::chrono::minutes(10); ///< when no --deadline says otherwise
constexpr auto k_repair_pause = std::chrono::milliseconds(500);        ///< between two looks
constexpr char const* k_complete = "whole";                            ///< the JSON's outcome when nothing is missing

struct RepairOptions {
    queues::Choice choice;
    std::size_t target = 3;
};

struct Job {
    queues::Listed listed;
    queues::Repair repair;
};

std::string step_text(RepairStep const& step)
{
    return step.kind == RepairStep::Kind::add ? "add a member on " + step.node : "remove the member on " + step.node;
}

/// Between two looks. Throws when the deadline has come.
void pause(Context& context, session::Management const& api, management::Queue const& queue, RepairStep const& step)
{
    if (context.clock.now() >= api.deadline()) {
        throw base::Error(
            base::ExitCode::timeout,
            fmt::format("{}: the deadline passed before it could {}", health::queue_label(queue), step_text(step)),
            "Run the same command again to continue, or allow more time with --deadline.");
    }
    context.clock.sleep_until(context.clock.now() + k_repair_pause, context.stop);
}

/// Waits until the queue's members are as the step wants them; one added is online.
void await_step(Context& context, session::Management& api, management::Queue const& queue, RepairStep const& step)
{
    bool const adding = step.kind == RepairStep::Kind::add;
    auto const contains = [&](std::vector<std::string> const& list) {
        return std::ranges::find(list, step.node) != list.end();
    };
    for (;;) {
        auto const now = api.get(path_of(queue), management::read_queue, health::queue_label(queue));
        if (adding ? contains(now.members) && now.online && contains(*now.online) : !contains(now.members)) {
            return;
        }
        pause(context, api, queue, step);
    }
}

/// Waits until the member that the step added has a vote, and all that was committed when this began.
void await_log(Context& context, session::Management& api, management::Queue const& queue, RepairStep const& step)
{
    std::optional<std::uint64_t> goal;
    for (;;) {
        auto const raft = queues::raft_of(api, queue);
        if (!goal) {
            goal = queues::committed(raft);
        }
        if (goal && queues::has_caught_up(raft, step.node, *goal)) {
            return;
        }
        if (auto const lag = queues::lag_of(raft, step.node)) {
            context.console.progress(fmt::format("{}: {}: {} log entries to go", health::queue_label(queue),
                                                 step_text(step), base::format_count(*lag)));
        }
        pause(context, api, queue, step);
    }
}

void tell(Context& context, management::Queue const& queue, std::string const& outcome,
          std::vector<RepairStep> const& steps)
{
    if (context.wants_table()) {
        context.console.answer_line(fmt::format("{}: {}", health::queue_label(queue),
                                                outcome == k_complete ? "no members are missing" : outcome));
        return;
    }
    nlohmann::ordered_json json{{"schema_version", 1},
                                {"vhost", queue.vhost},
                                {"name", queue.name},
                                {"outcome", outcome},
                                {"steps", nlohmann::ordered_json::array()}};
    for (auto const& step : steps) {
        json["steps"].push_back({{"kind", step.kind == RepairStep::Kind::add ? "add" : "remove"}, {"node", step.node}});
    }
    context.console.answer(output::to_text(json, false));
}

std::string steps_text(std::vector<RepairStep> const& steps)
{
    std::vector<std::string> words;
    std::ranges::transform(steps, std::back_inserter(words), step_text);
    return fmt::format("{}", fmt::join(words, ", then "));
}

/// A queue that was just declared, or changed, takes no other change until all its members know.
bool is_yet_to_settle(base::Error const& problem)
{
    return std::string_view(problem.what()).find("cluster_change_not_permitted") != std::string_view::npos;
}

/// Returns whether all steps were taken: not when the rest has to be done by hand. `changed` is set with the first.
bool carry_out(Context& context, session::Management& api, queues::MemberChanger& changer, Job const& job,
               bool& changed)
{
    auto const& queue = job.listed.queue;
    for (auto const& step : job.repair.steps) {
        context.stop.throw_if_requested();
        context.console.progress(fmt::format("{}: {}", health::queue_label(queue), step_text(step)));
        bool const tells = !queues::raft_of(api, queue).empty(); // then also of a member that is added
        auto problem = changer.take(queue, step);
        while (problem && is_yet_to_settle(*problem)) {
            pause(context, api, queue, step);
            problem = changer.take(queue, step);
        }
        if (problem) {
            context.console.clear_progress();
            std::string commands;
            for (auto const& each : job.repair.steps) {
                commands += "\n" + base::shell_line(queues::command_of(queue, each));
            }
            context.console.error(fmt::format("{}: {}", health::queue_label(queue), problem->what()),
                                  "RabbitMQ before 3.13 can change members only with its own tools. Run this on one of "
                                  "its nodes, and wait after each command:" +
                                      commands);
            return false;
        }
        changed = true;
        await_step(context, api, queue, step);
        if (tells && step.kind == RepairStep::Kind::add) {
            await_log(context, api, queue, step);
        }
    }
    context.console.clear_progress();
    return true;
}

/// The same, but what is wrong with this queue alone is told, and counts as not taken. Throws what the rest would fare
/// no better with.
bool try_to_carry_out(Context& context, session::Management& api, queues::MemberChanger& changer, Job const& job,
                      bool& changed)
{
    try {
        return carry_out(context, api, changer, job, changed);
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::denied || context.clock.now() >= api.deadline()) {
            throw;
        }
        api.get(management::path::k_whoami, management::read_whoami, "user"); // throws when no node answers
        context.console.clear_progress();
        context.console.error(error.what(), error.hint());
        return false;
    }
}

std::vector<Job> jobs_of(Context& context, RepairOptions const& options)
{
    auto const view = queues::read_view(context, k_repair_time);
    auto const& members = members_of(view);
    std::vector<Job> jobs;
    for (auto const& one : chosen_queues(context, view, options.choice)) {
        auto repair = queues::repair_of(
            one.queue,
            {.running = view.running, .members = members, .target = options.target, .drained = view.drained});
        if (options.choice.names.empty() && one.queue.type != "quorum") {
            continue; // all, or by pattern: those it is about
        }
        jobs.push_back({.listed = one, .repair = std::move(repair)});
    }
    return jobs;
}

base::ExitCode repair(Context& context, RepairOptions const& options)
{
    check_queue_choice(options.choice);
    auto const jobs = jobs_of(context, options);
    auto& console = context.console;
    if (jobs.empty()) {
        console.note("no quorum queue matches, or none that this user may see: nothing to do");
    }
    std::size_t to_do = 0;
    std::size_t not_done = 0; // queues that are not as wanted in the end
    for (auto const& job : jobs) {
        auto const label = health::queue_label(job.listed.queue);
        if (!job.repair.refusal.empty()) {
            ++not_done;
            console.error(fmt::format("{}: {}", label, job.repair.refusal), job.repair.remedy);
        } else if (job.repair.steps.empty() && job.repair.short_of == 0) {
            tell(context, job.listed.queue, k_complete, {});
        } else if (!job.repair.steps.empty()) {
            ++to_do;
        }
        if (job.repair.short_of > 0) {
            ++not_done;
            console.error(fmt::format("{}: {} more {} needed, but no running node is left for {}", label,
                                      job.repair.short_of, job.repair.short_of == 1 ? "member is" : "members are",
                                      job.repair.short_of == 1 ? "it" : "them"),
                          "Bring back nodes (also from maintenance) or add new ones, or lower --target.");
        }
    }
    for (auto const& job : jobs) {
        if (!job.repair.steps.empty() && context.dry_run()) {
            tell(context, job.listed.queue, "would " + steps_text(job.repair.steps), job.repair.steps);
        } else if (!job.repair.steps.empty()) {
            console.note(
                fmt::format("{}: about to {}", health::queue_label(job.listed.queue), steps_text(job.repair.steps)));
        }
    }
    bool changed = context.dry_run() && to_do > 0; // would be, then
    if (to_do > 0 && !context.dry_run()) {
        if (!context.confirmed(
                fmt::format("repair {} {}", base::format_count(to_do), to_do == 1 ? "queue" : "queues"))) {
            console.note("nothing changed");
            return base::ExitCode::no;
        }
        session::Management api(context, k_repair_time);
        auto const runner = make_runner(context);
        queues::MemberChanger changer(context, api, *runner);
        std::size_t done = 0;
        try {
            for (auto const& job : jobs) {
                if (!job.repair.steps.empty()) {
                    bool const repaired = try_to_carry_out(context, api, changer, job, changed);
                    if (repaired) {
                        tell(context, job.listed.queue, "repaired", job.repair.steps);
                    }
                    done += repaired ? 1U : 0U;
                    // One that is short of nodes is counted already.
                    not_done += !repaired && job.repair.short_of == 0 ? 1U : 0U;
                }
            }
        } catch (...) {
            console.clear_progress();
            console.note(fmt::format("{} of {} queues are done; run the same command again for the rest", done, to_do));
            throw;
        }
    }
    return not_done == 0                         ? base::ExitCode::ok
           : not_done == jobs.size() && !changed ? base::ExitCode::no
                                                 : base::ExitCode::partial;
}

/// The queues that want a member on this node, of a cluster that it is in or is to join.
std::vector<Job> jobs_for(queues::View const& view, std::string const& node)
{
    std::vector<Job> jobs;
    auto members = members_of(view);
    members.insert(node);
    for (auto const& one : view.queues) {
        queues::RepairWorld world{.running = {node}, .members = members};
        for (auto const& member : one.queue.members) { // no others are to get one
            if (view.running.contains(member)) {
                world.running.insert(member);
            }
        }
        auto repair = queues::repair_of(one.queue, world);
        std::erase_if(repair.steps, [](RepairStep const& step) { return step.kind != RepairStep::Kind::add; });
        if (one.queue.type == "quorum" && repair.refusal.empty() && !repair.steps.empty()) {
            jobs.push_back({.listed = one, .repair = std::move(repair)});
        }
    }
    return jobs;
}

} // namespace

std::size_t queues_short_of(queues::View const& view, std::string const& node)
{
    return jobs_for(view, node).size();
}

std::size_t fill_up(Context& context, queues::View const& view, std::string const& node)
{
    session::Management api(context, k_repair_time);
    auto const runner = make_runner(context);
    queues::MemberChanger changer(context, api, *runner);
    std::size_t failed = 0;
    for (auto const& job : jobs_for(view, node)) {
        bool changed = false;
        failed += try_to_carry_out(context, api, changer, job, changed) ? 0U : 1U;
    }
    return failed;
}

void add_queue_repair(Command queue)
{
    auto const options = std::make_shared<RepairOptions>();
    auto const sub = queue.add_command(
        "repair", "Add missing members to quorum queues, and remove those on nodes that left the cluster; asks first");
    add_queue_choice(sub, options->choice, "all quorum queues of the vhost");
    sub.add_number("--target", options->target, {.low = 1, .high = 99}, "number of members (default 3)");
    sub.set_examples({{"rmqha queue repair orders --dry-run", "show which members are missing"},
                      {"rmqha queue repair --all --target 3 --yes", "after replacing a node"}});
    sub.set_action(Effect::plans, repair, options);
}

} // namespace rmqha::cmd
