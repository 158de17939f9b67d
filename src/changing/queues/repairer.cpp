#include "queues/repairer.hpp"

#include "base/shell.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "management/fields.hpp"
#include "output/console.hpp"
#include "queues/members.hpp"
#include "queues/move_guard.hpp"
#include "queues/raft.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>
#include <optional>

namespace rmqha::queues {
namespace {

constexpr base::milliseconds k_repair_time = std::chrono::minutes(10); ///< when no --deadline says otherwise
constexpr auto k_repair_pause = std::chrono::milliseconds(100);        ///< after a round in which no queue got on
constexpr std::size_t k_most_queues_at_once = 100;
constexpr std::uint64_t k_most_bytes_at_once = std::uint64_t{256} << 20U; ///< unless one queue has more

/// Whether the queue's members are as the step wants them; one added is online. The statistics take seconds to say so.
bool has_members_of(session::Management& api, management::Queue const& queue, RepairStep const& step)
{
    auto const contains = [&](std::vector<std::string> const& list) { return std::ranges::contains(list, step.node); };
    auto const now = api.get(path_of(queue), management::read_queue, health::queue_label(queue));
    return step.kind == RepairStep::Kind::add ? contains(now.members) && now.online && contains(*now.online)
                                              : !contains(now.members);
}

/// What a new member has to copy. A stream, and a queue whose size is not known, count as large.
std::uint64_t bytes_to_copy(session::Management& api, management::Queue const& queue)
{
    constexpr std::uint64_t k_entry_bytes = 200; // of a message in the log, besides its body
    if (queue.type == "stream" || !queue.messages) {
        return k_most_bytes_at_once;
    }
    if (*queue.messages == 0) {
        return 0;
    }
    auto const bytes = management::number(api.find_json(path_of(queue), health::queue_label(queue)), "message_bytes");
    return bytes ? *bytes + *queue.messages * k_entry_bytes : k_most_bytes_at_once;
}

/// A queue that was just declared, or changed, takes no other change until all its members know; a stream gets no
/// replica while another is catching up.
bool is_yet_to_settle(base::Error const& problem)
{
    std::string_view const text = problem.what();
    return text.contains("cluster_change_not_permitted") || text.contains("out_of_sync_replica");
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

/// A member that an interrupted run has just added takes seconds to be listed as online.
View settled_view(session::Session& session, Choice const& choice, RepairGoal const& goal)
{
    constexpr auto k_settling_time = std::chrono::seconds(12);
    for (auto const until = session.clock.now() + k_settling_time;;) {
        auto view = read_view(session, k_repair_time, is_replicated, goal.locate);
        auto const has_joiner = [&](Listed const& one) {
            auto const& online = one.queue.online;
            return online && std::ranges::any_of(one.queue.members, [&](std::string const& node) {
                       return view.running.contains(node) && !view.drained.contains(node) &&
                              std::ranges::count(*online, node) == 0;
                   });
        };
        if (session.clock.now() >= until || std::ranges::none_of(chosen_queues(session, view, choice), has_joiner)) {
            return view;
        }
        session.console.progress("waiting for members that are not online yet");
        session.clock.sleep_until(session.clock.now() + std::chrono::seconds(2), session.stop);
        session.console.clear_progress();
    }
}

} // namespace

std::string step_text(RepairStep const& step)
{
    return step.kind == RepairStep::Kind::add ? "add a member on " + step.node : "remove the member on " + step.node;
}

RepairPlan plan_repairs(session::Session& session, Choice const& choice, RepairGoal const& goal)
{
    auto const view = settled_view(session, choice, goal);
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
        auto queue = one.queue;
        if (queue.type == "stream") { // a removed replica can stay listed for minutes; adding one twice does no harm
            std::erase(queue.members, node);
        }
        auto repair = repair_of(queue, world);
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

/// A job that has begun.
struct Repairer::Work {
    enum class State { waits, got_on, repaired, failed };

    RepairJob const* job;
    std::uint64_t bytes = 0;
    std::set<std::string> members{};
    std::size_t steps_done = 0;
    bool is_taken = false; ///< the next step, which has yet to take effect
    bool reports_raft = false;
    std::optional<std::int64_t> goal{}; ///< the log entry or offset that the new member must reach
    std::string rest{};                 ///< ": 3 log entries to go"
    State state = State::got_on;
    int server_errors = 0;
    base::TimePoint not_before{};

    management::Queue const& queue() const { return job->listed.queue; }
    RepairStep const& step() const { return job->repair.steps.at(steps_done); }
};

void Repairer::take_step(Work& work)
{
    auto const& queue = work.queue();
    auto const& step = work.step();
    if (step.spreads) {
        await_members_in_sync(
            m_session, {.subject = health::queue_label(queue), .members = work.members, .deadline = m_api.deadline()},
            [&] {
                return queue.type == "stream" ? progress_of(m_changer.replicas_of(queue))
                                              : progress_of(raft_of(m_api, queue));
            });
    }
    work.reports_raft = work.reports_raft || !raft_of(m_api, queue).empty(); // then also of a member that is added
    auto const problem = m_changer.take(queue, step);
    if (problem && is_yet_to_settle(*problem)) {
        work.state = Work::State::waits;
    } else if (problem) {
        std::string commands;
        for (auto const& each : work.job->repair.steps) {
            commands += "\n" + base::shell_line(command_of(queue, each));
        }
        throw base::Error(
            base::ExitCode::no, fmt::format("{}: {}", health::queue_label(queue), problem->what()),
            fmt::format(
                "RabbitMQ {} only with its own tools. Run this on one of its nodes, and wait after each command:{}",
                queue.type == "stream" ? "can change the replicas of a stream" : "before 3.13 can change members",
                commands));
    } else {
        m_changed = work.is_taken = true;
        work.goal.reset();
        if (step.kind == RepairStep::Kind::add) {
            work.members.insert(step.node);
        } else {
            work.members.erase(step.node);
        }
    }
}

/// A member that was added has a vote, and all that was committed when it was first looked at.
bool Repairer::has_taken_effect(Work& work)
{
    auto const& step = work.step();
    if (work.queue().type == "stream") {
        return has_taken_effect_on_stream(work);
    }
    if (!work.reports_raft || step.kind == RepairStep::Kind::remove) {
        return has_members_of(m_api, work.queue(), step);
    }
    auto const raft = raft_of(m_api, work.queue());
    if (auto const entry = committed(raft); entry && !work.goal) {
        work.goal = static_cast<std::int64_t>(*entry);
    }
    if (auto const lag = lag_of(raft, step.node)) {
        work.rest = fmt::format(": {} log entries to go", base::format_count(*lag));
    }
    if (raft.empty()) { // throws if the queue is gone
        has_members_of(m_api, work.queue(), step);
    }
    return work.goal && has_caught_up(raft, step.node, static_cast<std::uint64_t>(*work.goal));
}

/// The management API reports neither offsets nor, for minutes on RabbitMQ 3.10, that a replica is gone.
bool Repairer::has_taken_effect_on_stream(Work& work)
{
    auto const replicas = m_changer.replicas_of(work.queue());
    auto const writer = std::ranges::find_if(replicas, [](auto const& one) { return one.writes && one.offset; });
    auto const changed = std::ranges::find(replicas, work.step().node, &StreamReplica::node);
    if (writer == replicas.end() || work.step().kind == RepairStep::Kind::remove) {
        return writer != replicas.end() && changed == replicas.end();
    }
    if (changed == replicas.end() || !changed->offset) {
        return false;
    }
    work.goal = work.goal.value_or(*writer->offset);
    auto const rest = std::max<std::int64_t>(*work.goal - *changed->offset, 0);
    work.rest = fmt::format(": {} messages to go", base::format_count(static_cast<std::uint64_t>(rest)));
    return rest == 0;
}

void Repairer::advance(Work& work)
{
    constexpr int k_errors_before_cleanup = 2;
    if (m_session.clock.now() < work.not_before) {
        work.state = Work::State::waits;
        return;
    }
    try {
        work.state = Work::State::got_on;
        if (!work.is_taken) {
            if (work.server_errors == k_errors_before_cleanup && work.step().kind == RepairStep::Kind::add) {
                m_changer.remove_stray_server(work.queue(), work.step().node);
            }
            take_step(work);
        } else if (!has_taken_effect(work)) {
            work.state = Work::State::waits;
        } else if (work.steps_done + 1 == work.job->repair.steps.size()) {
            work.state = Work::State::repaired;
        } else {
            ++work.steps_done;
            work.is_taken = false;
            work.server_errors = 0;
            work.rest.clear();
        }
    } catch (base::Error const& error) {
        if (error.code() == base::ExitCode::denied || m_session.clock.now() >= m_api.deadline()) {
            throw;
        }
        // A run that was killed may have added a member that the queue's record lacks; the broker mends that in 5 s.
        if (dynamic_cast<session::RequestCrashed const*>(&error) != nullptr &&
            work.server_errors++ < k_errors_before_cleanup) {
            work.not_before = m_session.clock.now() + std::chrono::seconds(3);
            work.state = Work::State::waits;
            return;
        }
        m_api.get(management::path::k_whoami, management::read_whoami, "user"); // throws when no node answers
        m_session.console.clear_progress();
        m_session.console.error(error.what(), error.hint());
        work.state = Work::State::failed;
    }
}

void Repairer::apply(std::vector<RepairJob> const& jobs, Ended const& ended)
{
    std::deque<Work> waiting;
    for (auto const& job : jobs) {
        if (auto const& members = job.listed.queue.members; !job.repair.steps.empty()) {
            waiting.push_back({.job = &job,
                               .bytes = bytes_to_copy(m_api, job.listed.queue),
                               .members = {members.begin(), members.end()}});
        }
    }
    auto const all = waiting.size();
    std::vector<Work> begun;
    std::uint64_t bytes = 0;
    for (std::size_t done = 0; done < all;) {
        while (!waiting.empty() && begun.size() < k_most_queues_at_once &&
               (begun.empty() || bytes + waiting.front().bytes <= k_most_bytes_at_once)) {
            bytes += begun.emplace_back(std::move(waiting.front())).bytes;
            waiting.pop_front();
        }
        for (auto& work : begun) {
            m_session.stop.throw_if_requested();
            m_session.console.progress(fmt::format("{} of {} done; {}: {}{}", base::format_count(done),
                                                   base::counted(all, "queue"), health::queue_label(work.queue()),
                                                   step_text(work.step()), work.rest));
            advance(work);
            if (work.state >= Work::State::repaired) {
                m_session.console.clear_progress();
                ended(*work.job, work.state == Work::State::repaired);
                bytes -= work.bytes;
                ++done;
            }
        }
        if (std::ranges::all_of(begun, [](Work const& work) { return work.state == Work::State::waits; })) {
            pause(begun.front());
        }
        std::erase_if(begun, [](Work const& work) { return work.state >= Work::State::repaired; });
    }
}

void Repairer::pause(Work const& work)
{
    if (m_session.clock.now() >= m_api.deadline()) {
        throw base::Error(base::ExitCode::timeout,
                          fmt::format("{}: the deadline passed before it could {}", health::queue_label(work.queue()),
                                      step_text(work.step())),
                          "Run the same command again to continue, or allow more time with --deadline.");
    }
    m_session.clock.sleep_until(m_session.clock.now() + k_repair_pause, m_session.stop);
}

std::size_t add_replicas_on(session::Session& session, runner::Runner& runner, View const& view,
                            std::string const& node)
{
    std::size_t failed = 0;
    Repairer(session, runner).apply(plan_replicas_on(view, node), [&](RepairJob const& /*job*/, bool repaired) {
        failed += repaired ? 0U : 1U;
    });
    return failed;
}

} // namespace rmqha::queues
