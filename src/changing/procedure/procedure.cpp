#include "procedure/procedure.hpp"

#include "base/error.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "procedure/expectations.hpp"
#include "procedure/patience.hpp"
#include "runner/restart.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace rmqha::procedure {
namespace {

using namespace std::chrono_literals;

constexpr auto k_pause = 1s;
constexpr auto k_pause_before_repeat = 4s;
constexpr auto k_quick_answer = 1s; ///< nothing has changed since the question

class Procedure {
public:
    Procedure(Work& work, World const& world) : m_work(work), m_world(world) {}

    Outcome run()
    {
        while (!m_outcome.stuck) {
            m_world.stop.throw_if_requested();
            auto decision = m_work.next();
            if (auto const* const wait = std::get_if<Wait>(&decision)) {
                decision = watched(*wait);
            }
            if (auto const* const step = std::get_if<Step>(&decision)) {
                decision = checked(*step);
            }
            if (auto const* const wait = std::get_if<Wait>(&decision)) {
                throw_if_late(m_world, wait->reason);
                m_world.waits(wait->reason);
                pause(m_patience.pause(m_world.clock.now()));
            } else if (auto const* const stuck = std::get_if<Stuck>(&decision)) {
                m_outcome.stuck = *stuck;
            } else if (auto const* const step = std::get_if<Step>(&decision)) {
                if (m_world.dry_run) {
                    m_outcome.taken.push_back({*step});
                    return std::move(m_outcome);
                }
                if (step->loss.empty() || is_agreed(*step)) {
                    take(*step);
                } else if (!agrees(*step)) {
                    m_outcome.not_agreed = *step;
                    return close(step->node, "declined: " + step->code);
                }
            } else {
                if (m_world.restore && !m_outcome.taken.empty()) {
                    m_world.restore();
                }
                return close(m_world.subject, "");
            }
        }
        return close(m_outcome.stuck->node, m_outcome.stuck->reason);
    }

private:
    Decision watched(Wait const& wait)
    {
        auto const verdict = m_patience.judge(wait.progress, m_world.clock.now());
        if (verdict == Patience::Verdict::wait) {
            return wait;
        }
        bool const is_over = verdict == Patience::Verdict::over;
        auto decision =
            m_work.inquire(wait, is_over).value_or(is_over ? Decision{Stuck{wait.node, wait.reason, ""}} : wait);
        if (auto* const stuck = std::get_if<Stuck>(&decision); stuck != nullptr && is_over) {
            auto const found = m_world.diagnosis ? m_world.diagnosis(stuck->node) : "";
            stuck->reason =
                fmt::format("no progress for {}: {}", base::format_duration(wait.progress.patience), stuck->reason);
            stuck->remedy =
                found + (stuck->remedy.empty() ? "To wait longer, run the same command again. To see more: " +
                                                     base::command("rmqha failover diagnose")
                                               : stuck->remedy);
        }
        return decision;
    }

    Decision checked(Step step)
    {
        auto objection = m_expectations.objection_to(step);
        if (!objection && !m_outcome.taken.empty() && (!step.loss.empty() || !nodes_stopped_by(step).empty())) {
            objection = m_work.unannounced_loss();
        }
        if (objection) {
            return *objection;
        }
        add_costs(step, m_world);
        return step;
    }

    bool is_agreed(Step const& step) const
    {
        return m_agreed && m_agreed->code == step.code && m_agreed->node == step.node && m_agreed->loss == step.loss &&
               std::ranges::equal(m_agreed->lost_queues, step.lost_queues, {}, &LostQueue::name, &LostQueue::name);
    }

    /// Throws what the answer ended with, when there was none. A person may take long to answer, and a node come back
    /// by itself meanwhile: then all is looked at again first.
    bool agrees(Step const& step)
    {
        auto const asked = m_world.clock.now();
        try {
            if (!m_world.agrees(step)) {
                return false;
            }
        } catch (base::Error const&) {
            close(step.node, "no confirmation for: " + step.code);
            throw;
        }
        m_agreed = step;
        if (m_world.clock.now() - asked < k_quick_answer) {
            take(step);
        }
        return true;
    }

    void take(Step const& step)
    {
        if (m_expectations.repeats(step) > 0) {
            pause(k_pause_before_repeat);
        }
        throw_if_late(m_world, fmt::format("{}: {}", step.node, step.reason));
        if (m_world.prepares) {
            m_world.prepares(step);
        }
        m_world.begins(step);
        write({.node = step.node, .to = step.code, .reason = step.reason, .state = "begun"});
        std::string problem;
        try {
            m_outcome.stuck = m_work.take(step);
            problem = m_outcome.stuck ? m_outcome.stuck->reason : "";
        } catch (base::Interrupted const&) {
            report(step, fmt::format("interrupted during \"{}\" of {}: run the same command again to continue",
                                     step.code, step.node));
            throw;
        } catch (base::Error const& error) {
            problem = error.what();
            auto const now = m_world.clock.now();
            bool const lasts = now - m_first_seen.try_emplace(problem, now).first->second >= k_passing_failure;
            if (!step.finishing && (++m_failures >= m_world.attempts || lasts)) {
                write_end(step, problem);
                throw;
            }
            report(step, problem);
        }
        write_end(step, problem);
        if (m_outcome.stuck) {
            return;
        }
        if (problem.empty() || step.finishing) {
            m_failures = 0;
            m_outcome.taken.push_back({step, problem});
            m_expectations.add(step, {!problem.empty(), problem});
            m_patience = {};
            m_work.ended(step);
        } else {
            m_expectations.add_failure();
            pause(k_pause);
        }
    }

    void pause(base::Duration time) const { m_world.clock.sleep_until(m_world.clock.now() + time, m_world.stop); }

    void report(Step const& step, std::string const& problem) const
    {
        if (m_world.failed) {
            m_world.failed(step, problem);
        }
    }

    void write(Journal::Line const& line) const
    {
        if (m_world.journal != nullptr && !m_world.dry_run) {
            m_world.journal->write(line, m_world.clock.wall());
        }
    }

    void write_end(Step const& step, std::string const& problem) const
    {
        bool const well = problem.empty();
        write({.node = step.node,
               .to = step.code,
               .reason = well ? "done" : "failed: " + problem,
               .state = well ? "done" : "failed"});
    }

    /// It may have been interrupted after its last step.
    bool ends_earlier_work() const
    {
        return !m_world.dry_run && m_world.journal != nullptr && m_world.journal->is_unfinished(m_world.subject);
    }

    Outcome close(std::string const& node, std::string const& problem)
    {
        if (!m_outcome.taken.empty() || !problem.empty() || ends_earlier_work()) {
            write({.node = node,
                   .to = problem.empty() ? m_world.done : "not " + m_world.done,
                   .reason = problem,
                   .state = "closed"});
        }
        return std::move(m_outcome);
    }

    Work& m_work;
    World const& m_world;
    std::optional<Step> m_agreed;                        ///< the last step with a loss that was agreed to
    int m_failures = 0;                                  ///< one after the other
    std::map<std::string, base::TimePoint> m_first_seen; ///< of each problem
    Expectations m_expectations;
    Patience m_patience;
    Outcome m_outcome;
};

} // namespace

Outcome run(Work& work, World const& world)
{
    return Procedure(work, world).run();
}

void add_costs(Step& step, World const& world)
{
    if (world.completes) {
        world.completes(step);
    }
    if (auto const cost = world.costs_others ? world.costs_others(step) : ""; !cost.empty()) {
        step.loss += (step.loss.empty() ? "" : "; ") + cost;
    }
}

bool stops_node(Command const& command)
{
    using What = decltype(Command::what);
    return command.what == What(runner::Act::stop) ||
           command.what == What(std::vector<std::string>{"rabbitmqctl", "stop_app"});
}

std::set<std::string> nodes_stopped_by(Step const& step)
{
    std::set<std::string> nodes;
    for (auto const& command : step.commands) {
        if (stops_node(command)) {
            nodes.insert(command.node);
        }
    }
    return nodes;
}

void throw_if_late(World const& world, std::string const& reason)
{
    if (world.clock.now() >= world.deadline) {
        throw base::Error(base::ExitCode::timeout, fmt::format("not {} in time: {}", world.done, reason),
                          "Run the same command again to continue. Allow more time with --deadline.");
    }
}

std::string run_commands(std::vector<Command> const& commands, World const& world, base::Stop const& stop)
{
    std::set<std::string> stopped;
    for (auto const& command : commands) {
        using What = decltype(Command::what);
        if (command.what == What(runner::Act::stop)) {
            stopped.insert(command.node);
        } else if (command.what == What(runner::Act::start) && stopped.contains(command.node)) {
            runner::require_restartable(world.runner, command.node, world.clock.now() + command.time, stop);
        }
    }
    std::string output;
    for (auto const& command : commands) {
        auto const deadline = world.clock.now() + command.time;
        if (auto const* const act = std::get_if<runner::Act>(&command.what)) {
            world.runner.act(command.node, *act, deadline, stop);
            continue;
        }
        runner::Job const job{
            .argv = std::get<std::vector<std::string>>(command.what), .input = command.input, .deadline = deadline};
        if (command.offline) {
            runner::require_success(world.runner.run_offline(command.node, job, stop), command.node, job.argv,
                                    world.runner.describe_offline(command.node, job.argv));
        } else {
            output = runner::run_well(world.runner, command.node, job, stop);
        }
    }
    return output;
}

} // namespace rmqha::procedure
