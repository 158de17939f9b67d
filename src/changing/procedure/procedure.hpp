#pragma once

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "procedure/decision.hpp"
#include "procedure/journal.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::procedure {

/// The world that a procedure acts in, and who hears how it goes.
struct World {
    runner::Runner& runner;
    base::Clock& clock;
    base::Stop const& stop;
    base::TimePoint deadline;                                         ///< no step begins after it, and no wait
    std::function<bool(Step const&)> agrees;                          ///< asked before a step with a loss
    std::function<void(Step const&)> begins;                          ///< a step
    std::function<void(std::string const&)> waits;                    ///< for what; several times
    std::function<void(Step const&, std::string const&)> failed = {}; ///< a step, and why; it is tried again, or left
    Journal const* journal = nullptr;                                 ///< null: steps are not written down
    std::string subject = {};                                         ///< node that it is about; empty: the cluster
    std::string done = "done";                                        ///< what it is at its good end: "recovered"
    int attempts = 1;     ///< at a step: a node that has just stopped is still a running one to its peers for a moment
    bool dry_run = false; ///< ends before the first step
    /// Asked before each step: what it costs other clients, which is added to its loss. Null: not asked.
    std::function<std::string(Step const&)> costs_others = {};
    /// Called when all is done: undoes what the steps have done to other clients' queues. Throws Error. May be null.
    std::function<void()> restore = {};
    std::function<void(Step&)> completes = {};      ///< adds to a step before it is shown; may be null
    std::function<void(Step const&)> prepares = {}; ///< just before a step is taken; throws Error; may be null
    /// What the logs say of a node that was waited for in vain, with a remedy; may be empty, or null.
    std::function<base::Advice(std::string const& node)> diagnosis = {};
};

/// A step that fails in the same way again after this time is not tried a third time.
inline constexpr std::chrono::seconds k_passing_failure{10};

struct Taken {
    Step step;
    std::string problem = {}; ///< why it failed, of a finishing one; else empty
};

struct Outcome {
    std::vector<Taken> taken;       ///< in a dry run: the next step
    std::optional<Stuck> stuck;     ///< why it came to no good end
    std::optional<Step> not_agreed; ///< it ended before this one, which was declined

    bool done() const { return !stuck && !not_agreed; }
};

/// What one kind of procedure knows.
class Work {
public:
    Work() = default;
    Work(Work const&) = delete;
    Work& operator=(Work const&) = delete;
    virtual ~Work() = default;

    /// Looks, as far as something may have changed since the last time, and decides.
    virtual Decision next() = 0;
    /// Returns why no other step may follow; nothing when all went well. Throws Error when it fails, and may be tried
    /// again.
    virtual std::optional<Stuck> take(Step const& step) = 0;
    /// It was taken; a finishing one may have failed.
    virtual void ended(Step const& /*step*/) {}
    /// Asked after next(), before a step that destroys something: what the last step has lost without announcing it.
    virtual std::optional<Stuck> unannounced_loss() { return std::nullopt; }
    /// Asked now and then while a wait makes no progress: what to do instead. Nothing: wait on, or give up if it
    /// `is_over`.
    virtual std::optional<Decision> inquire(Wait const& /*wait*/, bool /*is_over*/) { return std::nullopt; }
};

/// Goes from decision to decision until all is done or a person is needed. What was agreed to must still be the next
/// step after the answer, and no step is taken against the Expectations of those before it. Throws what a step ended
/// with at its last attempt; Error(timeout) at the deadline; and Interrupted. Nothing is undone then: the same again
/// goes on from there.
Outcome run(Work& work, World const& world);

/// Adds what World::completes and World::costs_others know of the step.
void add_costs(Step& step, World const& world);

/// Whether it stops RabbitMQ on its node. Pure.
bool stops_node(Command const& command);

/// The nodes on which the step stops RabbitMQ. Pure.
std::set<std::string> nodes_stopped_by(Step const& step);

/// Throws Error(timeout) at the deadline, with what was the matter then.
void throw_if_late(World const& world, std::string const& reason);

/// Runs them one after the other, and returns the last output. Throws Error at the first that fails.
std::string run_commands(std::vector<Command> const& commands, World const& world, base::Stop const& stop);

} // namespace rmqha::procedure
