#include "queues/repairer.hpp"

#include "base/shell.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "queues/members.hpp"
#include "queues/move_guard.hpp"
#include "queues/raft.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace rmqha::queues {
namespace {

constexpr base::milliseconds k_repair_time = std::chrono::minutes(10); ///< when no --deadline says otherwise
constexpr auto k_repair_pause = std::chrono::milliseconds(500);        ///< between two polls

/// Between two polls. Throws when the deadline has come.
void pause_repair(session::Session& session, session::Management const& api, management::Queue const& queue,
                  RepairStep const& step)
{
    if (session.clock.now() >= api.deadline()) {
        throw base::Error(
            base::ExitCode::timeout,
            fmt::format("{}: the deadline passed before it could {}", health::queue_label(queue), step_text(step)),
            "Run the same command again to continue, or allow more time with --deadline.");
    }
    session.clock.sleep_until(session.clock.now() + k_repair_pause, session.stop);
}

/// Waits until the queue's members are as the step wants them; one added is online.
void await_step(session::Session& session, session::Management& api, management::Queue const& queue,
                RepairStep const& step)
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
        pause_repair(session, api, queue, step);
    }
}

/// Waits until the member that the step added has a vote, and all that was committed when this began.
void await_log(session::Session& session, session::Management& api, management::Queue const& queue,
               RepairStep const& step)
{
    std::optional<std::uint64_t> goal;
    for (;;) {
        auto const raft = raft_of(api, queue);
        if (!goal) {
            goal = committed(raft);
        }
        if (goal && has_caught_up(raft, step.node, *goal)) {
            return;
        }
        if (auto const lag = lag_of(raft, step.node)) {
            session.console.progress(fmt::format("{}: {}: {} log entries to go", health::queue_label(queue),
                                                 step_text(step), base::format_count(*lag)));
        }
        pause_repair(session, api, queue, step);
    }
}

/// Waits until the stream's replicas are as the step wants them; one added has all that the writer had when this began.
/// The management API reports neither offsets nor, for minutes on RabbitMQ 3.10, that a replica is gone.
void await_stream(session::Session& session, session::Management const& api, MemberChanger& changer,
                  management::Queue const& stream, RepairStep const& step)
{
    std::optional<std::int64_t> goal;
    for (;;) {
        auto const replicas = changer.replicas_of(stream);
        auto const writer = std::ranges::find_if(replicas, [](auto const& one) { return one.writes && one.offset; });
        auto const changed = std::ranges::find(replicas, step.node, &StreamReplica::node);
        if (writer != replicas.end() && step.kind == RepairStep::Kind::remove && changed == replicas.end()) {
            return;
        }
        if (writer != replicas.end() && step.kind == RepairStep::Kind::add && changed != replicas.end() &&
            changed->offset) {
            goal = goal.value_or(*writer->offset);
            if (*changed->offset >= *goal) {
                return;
            }
            session.console.progress(
                fmt::format("{}: {}: {} messages to go", health::queue_label(stream), step_text(step),
                            base::format_count(static_cast<std::uint64_t>(*goal - *changed->offset))));
        }
        pause_repair(session, api, stream, step);
    }
}

/// A queue that was just declared, or changed, takes no other change until all its members know; a stream gets no
/// replica while another is catching up.
bool is_yet_to_settle(base::Error const& problem)
{
    std::string_view const text = problem.what();
    return text.find("cluster_change_not_permitted") != std::string_view::npos ||
           text.find("out_of_sync_replica") != std::string_view::npos;
}

/// False only if the broker says that it has no such resource.
bool has_raft_status(session::Session& session, View const& view)
{
    auto const one =
        std::ranges::find_if(view.queues, [](Listed const& listed) { return listed.queue.type == "quorum"; });
    if (one == view.queues.end()) {
        return true;
    }
    session::Management api(session, k_repair_time);
    auto const result = api.get(members_path_of(one->queue) + "/status", std::chrono::seconds(2));
    auto const* const response = std::get_if<http::Response>(&result);
    // An unknown path goes to the handler of static files, which answers without a body: 400 if the path has %2F.
    return response == nullptr || response->status / 100 != 4 || !response->body.empty();
}

} // namespace

std::string step_text(RepairStep const& step)
{
    return step.kind == RepairStep::Kind::add ? "add a member on " + step.node : "remove the member on " + step.node;
}

RepairPlan plan_repairs(session::Session& session, Choice const& choice, RepairGoal const& goal)
{
    auto const view = read_view(session, k_repair_time, is_replicated, goal.locate);
    RepairWorld world{.running = view.running,
                      .members = members_of(view),
                      .target = goal.target,
                      .drained = view.drained,
                      .zones = view.zones,
                      .reports_raft = !view.zones.allows_spreading() || has_raft_status(session, view)};
    for (auto const& one : view.queues) {
        for (auto const& node : one.queue.members) {
            ++world.load[node];
        }
    }
    std::vector<RepairJob> jobs;
    for (auto const& one : chosen_queues(session, view, choice)) {
        auto repair = repair_of(one.queue, world);
        if (choice.names.empty() && !is_replicated(one.queue)) {
            continue; // all, or by pattern: those it is about
        }
        for (auto const& step : repair.steps) {
            auto& load = world.load[step.node];
            load = step.kind == RepairStep::Kind::add ? load + 1 : load - 1;
        }
        jobs.push_back({.listed = one, .repair = std::move(repair)});
    }
    RepairPlan plan{.jobs = std::move(jobs), .zones = view.zones};
    for (auto const& one : view.queues) {
        if (choice.all && one.queue.vhost != session.settings().vhost && is_replicated(one.queue) &&
            !repair_of(one.queue, world).steps.empty()) {
            plan.other_vhosts.insert(one.queue.vhost);
        }
    }
    return plan;
}

std::vector<RepairJob> plan_replicas_on(View const& view, std::string const& node)
{
    std::vector<RepairJob> jobs;
    auto members = members_of(view);
    members.insert(node);
    for (auto const& one : view.queues) {
        RepairWorld world{.running = {node}, .members = members};
        for (auto const& member : one.queue.members) { // no others are to get one
            if (view.running.contains(member)) {
                world.running.insert(member);
            }
        }
        auto repair = repair_of(one.queue, world);
        std::erase_if(repair.steps, [](RepairStep const& step) { return step.kind != RepairStep::Kind::add; });
        if (repair.refusal.empty() && !repair.steps.empty()) {
            jobs.push_back({.listed = one, .repair = std::move(repair)});
        }
    }
    return jobs;
}

Repairer::Repairer(session::Session& session, runner::Runner& runner)
    : m_session(session), m_api(session, k_repair_time), m_changer(session, m_api, runner)
{
}

bool Repairer::take_steps(RepairJob const& job)
{
    auto const& queue = job.listed.queue;
    std::set<std::string> members(queue.members.begin(), queue.members.end());
    auto const progress = [&] {
        return queue.type == "stream" ? progress_of(m_changer.replicas_of(queue)) : progress_of(raft_of(m_api, queue));
    };
    for (auto const& step : job.repair.steps) {
        m_session.stop.throw_if_requested();
        m_session.console.progress(fmt::format("{}: {}", health::queue_label(queue), step_text(step)));
        auto const take = [&] {
            if (step.spreads) {
                await_members_in_sync(
                    m_session,
                    {.subject = health::queue_label(queue), .members = members, .deadline = m_api.deadline()},
                    progress);
            }
            return m_changer.take(queue, step);
        };
        bool const reports_raft = !raft_of(m_api, queue).empty(); // then also of a member that is added
        auto problem = take();
        while (problem && is_yet_to_settle(*problem)) {
            pause_repair(m_session, m_api, queue, step);
            problem = take();
        }
        if (problem) {
            m_session.console.clear_progress();
            std::string commands;
            for (auto const& each : job.repair.steps) {
                commands += "\n" + base::shell_line(command_of(queue, each));
            }
            m_session.console.error(
                fmt::format("{}: {}", health::queue_label(queue), problem->what()),
                fmt::format("RabbitMQ {} only with its own tools. Run this on one of its nodes, and wait after each "
                            "command:{}",
                            queue.type == "stream" ? "can change the replicas of a stream"
                                                   : "before 3.13 can change members",
                            commands));
            return false;
        }
        m_changed = true;
        if (step.kind == RepairStep::Kind::add) {
            members.insert(step.node);
        } else {
            members.erase(step.node);
        }
        if (queue.type == "stream") {
            await_stream(m_session, m_api, m_changer, queue, step);
            continue;
        }
        await_step(m_session, m_api, queue, step);
        if (reports_raft && step.kind == RepairStep::Kind::add) {
            await_log(m_session, m_api, queue, step);
        }
    }
    m_session.console.clear_progress();
    return true;
}

bool Repairer::apply(RepairJob const& job)
{
    try {
        return take_steps(job);
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::denied || m_session.clock.now() >= m_api.deadline()) {
            throw;
        }
        m_api.get(management::path::k_whoami, management::read_whoami, "user"); // throws when no node answers
        m_session.console.clear_progress();
        m_session.console.error(error.what(), error.hint());
        return false;
    }
}

std::size_t add_replicas_on(session::Session& session, runner::Runner& runner, View const& view,
                            std::string const& node)
{
    Repairer repairer(session, runner);
    std::size_t failed = 0;
    for (auto const& job : plan_replicas_on(view, node)) {
        failed += repairer.apply(job) ? 0U : 1U;
    }
    return failed;
}

} // namespace rmqha::queues
