#include "maintenance/rolling_procedure.hpp"

#include "base/error.hpp"
#include "base/last_line.hpp"
#include "base/poll.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "maintenance/drain.hpp"
#include "recover/decision.hpp"
#include "recover/look.hpp"
#include "runner/tool.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace rmqha::maintenance {
namespace {

using base::Error;
using base::ExitCode;
using procedure::Stuck;
using runner::Act;
using runner::ProcessState;
using namespace std::chrono_literals;

constexpr base::milliseconds k_between_questions = 1s;
constexpr base::milliseconds k_first_patience = 30s; ///< before anything was done: a "no" is hardly a passing one then
constexpr base::milliseconds k_election_time = 1min;
constexpr base::milliseconds k_stop_time = 5min;
constexpr int k_looks_until_gone = 5; ///< at a process that is not there: systemd may be about to start it

class Rolling final : public procedure::Work {
public:
    Rolling(RollingWanted const& wanted, Unfinished const& before, RollingWorld const& world)
        : m_wanted(wanted),
          m_rolling(world),
          m_world(world.world),
          m_facts{.brokers = {}, .stopped = before.stopped, .restarted = {}, .started = before.started},
          m_resumes(!before.stopped.empty() || !before.started.empty())
    {
    }

    procedure::Decision next() override
    {
        m_facts.brokers = m_rolling.brokers.ask();
        note_those_back();
        inspect_nodes();
        synchronise_mirrors();
        auto const decision = next_restart(m_facts, m_wanted);
        if (auto const* const hold = std::get_if<Hold>(&decision)) {
            return wait_or_give_up(*hold);
        }
        if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
            return step->code == "restart" ? pass_gate(*step) : *step;
        }
        auto const* const stuck = std::get_if<Stuck>(&decision);
        if (stuck != nullptr) {
            return *stuck;
        }
        auto const objection = m_rolling.last_check ? m_rolling.last_check() : std::nullopt;
        return objection ? wait_or_give_up({.why = *objection, .returning = true}) : procedure::Done{};
    }

    std::optional<Stuck> take(procedure::Step const& step) override
    {
        return step.code == "restart" ? take_out_and_back(step.node) : start_again(step.node);
    }

    /// By this very process.
    std::vector<std::string> const& restarted() const { return m_restarted; }

    void note_those_stopped() const
    {
        for (auto const& node : m_facts.stopped) {
            m_rolling.note(node +
                           " may be stopped or in maintenance mode; run the same command again to continue there");
        }
    }

private:
    std::optional<Stuck> objection_to_stop(std::string const& node)
    {
        auto const losses = m_rolling.bystanders.unaccepted_losses(m_facts.brokers, {.nodes = {node}});
        if (losses.empty()) {
            return std::nullopt;
        }
        return Stuck{node, "it was not stopped, because that can lose " + safety::losses_text(losses),
                     fmt::format("Run the same command again later. To go ahead anyway, add {}.",
                                 safety::accept_option(losses))};
    }

    /// After a long wait for consumers, everything is checked again.
    procedure::Decision pass_gate(procedure::Step const& step)
    {
        auto const asked = m_world.clock.now();
        if (auto const objection = objection_to_stop(step.node)) {
            return *objection;
        }
        if (m_world.clock.now() - asked > k_election_time) {
            return procedure::Wait{step.node, "checking the cluster again", procedure::Progress::limited()};
        }
        m_facts.replicas = safety::replicas_of(m_facts.brokers.snapshot);
        return step;
    }

    void synchronise_mirrors()
    {
        auto const& snapshot = m_facts.brokers.snapshot;
        if (m_resumes && snapshot.queues) { // which mirrors the earlier run has put out of step is not known
            m_resumes = false;
            for (auto const& queue : *snapshot.queues) {
                if (!health::unsynchronised_mirrors(queue).empty()) {
                    m_facts.replicas[{queue.vhost, queue.name}] = queue.mirrors->size() + 1;
                }
            }
        }
        auto const failure = m_rolling.bystanders.mirrors().advance(queues_to_synchronise(m_facts, m_wanted));
        if (!failure.empty() && failure != std::exchange(m_sync_failure, failure)) {
            m_rolling.note("cannot synchronise mirrors: " + failure);
        }
    }

    void note_those_back()
    {
        for (auto const& node : m_facts.brokers.snapshot.nodes) {
            bool const started = m_facts.restarted.contains(node.name) || m_facts.started.contains(node.name);
            if (node.state == health::NodeState::running && started && m_facts.stopped.erase(node.name) > 0) {
                write_serves(node.name);
                m_rolling.note(node.name + " is back");
                m_held_since = {}; // it has as long to catch up
            }
        }
    }

    /// Notes the series in use, and which nodes that an earlier run has stopped are booting or still shutting down.
    void inspect_nodes()
    {
        auto down = m_facts.stopped;
        for (auto const& node : m_facts.brokers.snapshot.nodes) {
            if (node.up() || m_facts.restarted.contains(node.name)) {
                down.erase(node.name);
            }
            if (auto const version = release::parse_version(node.version)) {
                m_series.insert(version->series);
            }
        }
        std::erase_if(down, [this](std::string const& node) { return !has_process(node); });
        m_facts.alive = std::move(down);
    }

    bool has_process(std::string const& node) const
    {
        return m_world.runner.state(node, m_world.clock.now() + k_stop_time, m_world.stop) != ProcessState::stopped;
    }

    void write_serves(std::string const& node) const
    {
        m_world.journal->write({.node = node, .to = k_serves}, m_world.clock.wall());
    }

    /// Until the same has been in the way for too long.
    procedure::Decision wait_or_give_up(Hold const& hold)
    {
        auto const& why = hold.why;
        auto const now = m_world.clock.now();
        if (why.node != m_held || m_held_since == base::TimePoint{}) {
            m_held = why.node;
            m_held_since = now;
        }
        auto const patience = m_facts.restarted.empty() && !hold.returning
                                  ? std::min(k_first_patience, m_rolling.patience)
                                  : m_rolling.patience;
        if (now - m_held_since >= patience || is_gone(why.node)) {
            return m_facts.stopped.contains(why.node) ? why_not_back(why) : why;
        }
        return procedure::Wait{why.node, fmt::format("{}: {}", why.node, why.reason), procedure::Progress::limited()};
    }

    /// A node that was started, and whose process has ended since, or fails whenever it is restarted.
    bool is_gone(std::string const& node)
    {
        if (!m_facts.stopped.contains(node)) {
            return false;
        }
        auto const status = m_world.runner.status(node, m_world.clock.now() + k_stop_time, m_world.stop);
        m_crashes = status.supervision && m_watches[node].has_crashed(*status.supervision);
        if (m_crashes) {
            auto const decision = recovery_of(node);
            return !std::holds_alternative<procedure::Wait>(decision) &&
                   !std::holds_alternative<procedure::Done>(decision);
        }
        bool const is_due = status.supervision && status.supervision->backing_off;
        m_missed = status.process != ProcessState::stopped || is_due ? 0 : m_missed + 1;
        return m_missed >= k_looks_until_gone;
    }

    /// What a recovery would make of a node that it had started.
    procedure::Decision recovery_of(std::string const& node) const
    {
        auto facts =
            recover::look_at_all(m_world.runner, names(), m_world.clock.now() + 1min, m_world.clock, m_world.stop);
        auto& started = facts.node(node);
        started.crash_loop = started.crash_loop || (m_crashes && !started.serves);
        recover::Tried tried;
        auto const booted = m_booted.find(node);
        tried.add("start", node, booted == m_booted.end() ? std::nullopt : booted->second);
        return recover::step_for_node(facts, node, tried);
    }

    /// What its own host tells, in the words of a recovery.
    Stuck why_not_back(Stuck why) const
    {
        auto const decision = recovery_of(why.node);
        if (auto const* const stuck = std::get_if<Stuck>(&decision)) {
            why.reason = fmt::format("it does not come back: {}", stuck->reason);
            why.remedy = stuck->remedy;
        } else if (auto const* const step = std::get_if<procedure::Step>(&decision)) {
            why.reason = fmt::format("it does not come back: {}", step->reason);
        }
        return why;
    }

    std::vector<std::string> names() const
    {
        std::vector<std::string> names;
        for (auto const& node : m_facts.brokers.snapshot.nodes) {
            if (!node.name.empty()) {
                names.push_back(node.name);
            }
        }
        return names;
    }

    DrainWorld drain_world()
    {
        return {.runner = m_world.runner,
                .clock = m_world.clock,
                .stop = m_world.stop,
                .deadline = m_world.clock.now() + m_rolling.patience,
                .look =
                    [this] {
                        m_facts.brokers = m_rolling.brokers.ask();
                        return m_facts.brokers.snapshot;
                    },
                .waits = m_world.waits};
    }

    std::optional<Stuck> take_out_and_back(std::string const& node)
    {
        auto const container = m_world.runner.container(node, m_world.clock.now() + k_stop_time, m_world.stop);
        bool const is_full =
            container && !m_world.runner.lack_of_memory(node, m_world.clock.now() + k_stop_time, m_world.stop).empty();
        m_facts.stopped.insert(node);
        if (container && (container->drains_on_stop || is_full)) {
            m_rolling.bystanders.record(safety::Disturbance::stop);
            return stop_undrained(node, is_full ? "its container lacks the memory for a drain"
                                                : "its preStop hook drains it");
        }
        try {
            m_rolling.bystanders.record(safety::Disturbance::drain);
            auto const load = drain(node, drain_world());
            // Its classic queues have gone on taking messages.
            if (auto doubt = lasting_doubt_about(node, load).or_else([&] { return objection_to_stop(node); })) {
                give_back(node);
                return doubt;
            }
            m_rolling.bystanders.record(safety::Disturbance::stop);
            m_rolling.note(node + ": stopping");
            m_rolling.brokers.disconnect();
            m_world.runner.act(node, Act::stop, m_world.clock.now() + k_stop_time, m_world.stop);
        } catch (Error const& error) {
            give_back(node);
            return Stuck{node, error.what(), error.hint()};
        }
        return change_and_start(node);
    }

    /// A preStop hook that drains the node would wait for ever for the members that an earlier drain has stopped.
    std::optional<Stuck> stop_undrained(std::string const& node, std::string const& why)
    {
        try {
            auto const& nodes = m_facts.brokers.snapshot.nodes;
            auto const found = std::ranges::find(nodes, node, &health::Node::name);
            if (found != nodes.end() && found->state == health::NodeState::draining) {
                revive(node, drain_world());
            }
            m_rolling.note(fmt::format("{}: stopping; {}", node, why));
            m_world.runner.act(node, Act::stop, m_world.clock.now() + m_rolling.patience, m_world.stop);
        } catch (Error const& error) { // the pod may still be terminating: there is nothing to undo
            return Stuck{node, error.what(), error.hint()};
        }
        return change_and_start(node);
    }

    /// Queues have no leader for a moment when it moves.
    std::optional<Stuck> lasting_doubt_about(std::string const& node, Load const& load)
    {
        auto const until = m_world.clock.now() + std::min(k_election_time, m_rolling.patience);
        auto doubt = doubt_about(node, load);
        while (doubt && load.gone() && m_world.clock.now() < until) {
            m_world.waits(fmt::format("{}: {}", node, doubt->reason));
            m_world.clock.sleep_until(m_world.clock.now() + k_between_questions, m_world.stop);
            m_facts.brokers = m_rolling.brokers.ask();
            doubt = doubt_about(node, load);
        }
        return doubt;
    }

    /// Why a node in maintenance is not to be stopped after all. drain() has looked just now.
    std::optional<Stuck> doubt_about(std::string const& node, Load const& load) const
    {
        if (!load.gone()) {
            return Stuck{node, fmt::format("in maintenance mode it still has {}", text_of(load)),
                         "Check the log of the node for the reason."};
        }
        auto const answer = safety::answer_of(m_facts.brokers, {.nodes = {node}, .lag_max = m_wanted.lag_max});
        if (answer.verdict == safety::Verdict::yes) {
            return std::nullopt;
        }
        auto const& worst = answer.objections.front();
        return Stuck{node, fmt::format("the cluster can no longer spare it: {}: {}", worst.object, worst.reason),
                     worst.remedy};
    }

    /// It was not stopped, or has to serve whatever has happened.
    void give_back(std::string const& node)
    {
        try {
            m_world.runner.act(node, Act::start, m_world.clock.now() + k_stop_time, m_world.stop);
            revive(node, drain_world());
            m_facts.stopped.erase(node);
            write_serves(node);
        } catch (Error const& error) {
            m_rolling.note(fmt::format("{}: its maintenance mode could not be ended: {}", node, error.what()));
        }
    }

    std::optional<Stuck> start_again(std::string const& node)
    {
        if (m_rolling.hook) { // systemd restarts a node whose boot has failed, unless it is told to stop
            m_world.runner.act(node, Act::stop, m_world.clock.now() + k_stop_time, m_world.stop);
        }
        return change_and_start(node);
    }

    /// Nothing if the tool does not say, as in a stopped container.
    std::optional<release::Version> installed_on(std::string const& node) const
    {
        try {
            return release::parse_version(base::last_line(runner::run_well(
                m_world.runner, node,
                {.argv = {"rabbitmqctl", "version"}, .input = {}, .deadline = m_world.clock.now() + k_stop_time},
                m_world.stop)));
        } catch (Error const& error) {
            m_rolling.note(fmt::format("the installed version is not known before the start: {}", error.what()));
            return std::nullopt;
        }
    }

    /// What is seen of a node that was told to start after its hook had failed.
    std::string start_text(std::string const& node) const
    {
        auto const end = m_world.clock.now() + k_looks_until_gone * k_between_questions;
        return base::poll_until({m_world.clock, m_world.stop, end, k_between_questions},
                                [&] { return has_process(node); })
                   ? "The node was started again as it is; its process is running."
                   : "The node was told to start again, but has no process: it is down.";
    }

    /// To tell the next boot from the last one.
    void note_last_run(std::string const& node)
    {
        auto const deadline = m_world.clock.now() + 1min;
        try {
            auto const unit = m_world.runner.status(node, deadline, m_world.stop).supervision;
            m_watches[node] = runner::CrashWatch(unit ? unit->run : "");
            m_booted[node] = recover::last_boot_of(m_world.runner, node, deadline, m_world.stop);
        } catch (Error const&) { // it must be started all the same
        }
    }

    std::optional<Stuck> change_and_start(std::string const& node)
    {
        std::optional<Stuck> failed;
        if (m_world.runner.platform(node) == runner::Platform::host) {
            note_last_run(node);
        }
        if (m_rolling.hook) {
            m_rolling.note(node + ": running the hook");
            try {
                m_rolling.hook(node);
            } catch (Error const& error) { // one node less would be the worse end
                failed = Stuck{node, fmt::format("the hook failed: {}", error.what()), error.hint()};
            }
        }
        if (auto const installed = m_wanted.to ? installed_on(node) : std::nullopt) {
            if (auto wrong = wrong_installation(node, *installed, *m_wanted.to, m_series)) {
                return wrong;
            }
        }
        m_rolling.note(node + ": starting");
        try {
            m_world.runner.act(node, Act::start, m_world.clock.now() + k_stop_time, m_world.stop);
            if (failed) {
                failed->remedy += (failed->remedy.empty() ? "" : "\n") + start_text(node);
            }
        } catch (Error const& error) {
            failed = failed ? Stuck{node, failed->reason,
                                    fmt::format("The node is stopped, as far as is known. Starting it failed: {}",
                                                error.what())}
                            : Stuck{node, error.what(), error.hint()};
        }
        m_missed = 0;
        m_held_since = {};
        if (!failed) {
            m_facts.restarted.insert(node);
            m_restarted.push_back(node);
        }
        return failed;
    }

    RollingWanted const& m_wanted;
    RollingWorld const& m_rolling;
    procedure::World const& m_world;
    RollingFacts m_facts;
    bool m_resumes; ///< an earlier run, and has not yet seen the queues
    std::string m_sync_failure;
    std::vector<std::string> m_restarted;
    std::set<release::Series> m_series;                        ///< that nodes were seen to run
    std::map<std::string, std::optional<logs::Time>> m_booted; ///< when each node had booted before it was stopped
    std::string m_held;                                        ///< the node that is waited for
    base::TimePoint m_held_since{};
    int m_missed = 0;       ///< looks in a row that saw no process of it
    bool m_crashes = false; ///< it is in a crash loop
    std::map<std::string, runner::CrashWatch> m_watches;
};

} // namespace

RollingOutcome restart_in_turn(RollingWanted const& wanted, Unfinished const& before, RollingWorld rolling_world)
{
    auto& world = rolling_world.world;
    world.done = k_finished;
    world.runner.set_consent({}); // a restart can do without tools in a full container
    Rolling rolling(wanted, before, rolling_world);
    try {
        auto outcome = procedure::run(rolling, world);
        return {{std::move(outcome)}, rolling.restarted()};
    } catch (base::Interrupted const&) {
        rolling.note_those_stopped();
        throw;
    }
}

} // namespace rmqha::maintenance
