#pragma once

#include "migration/in_place.hpp"
#include "migration/mover.hpp"
#include "migration/plan.hpp"
#include "procedure/journal.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace rmqha::session {
class Lock;
}

namespace rmqha::migration {

/// Keeps other runs out of the vhost. Take it before the facts are read, which another run would change. Throws
/// session::LockTaken.
std::unique_ptr<session::Lock> lock_vhost(session::Session& source);

/// For a run in place that the broker has refused its lock: two at once would lose messages.
std::vector<topology::Obstacle> lock_obstacles(session::Lock const& lock);

/// The queues whose messages the plan lets be moved now, in its order. Throws Error(no), which names the first
/// objection, when others are not ready; those that stay classic or are down do not count. Pure.
std::vector<std::string> ready_queues(Plan const& plan);

/// Told what became of a queue: "messages moved".
using Outcome = std::function<void(std::string const& queue, char const* outcome)>;

/// One run over the chosen queues, written down in the journal. Methods that return a bool say
/// whether they have seen that no message stayed behind.
class Run {
public:
    /// `lock` is null in a dry run.
    Run(session::Session& source, session::Lock* lock, procedure::Journal journal, Mover mover, Outcome outcome);

    /// Throws Error(no) when one of these queues that has this type has consumers, or messages that a client still
    /// works on.
    void check_unused(Plan const& plan, std::vector<std::string> const& queues, char const* type);

    bool replace(Plan const& plan, std::vector<std::string> const& queues);
    bool restore(Plan const& plan, std::vector<std::string> const& queues);

    /// Declares all that the plan finds missing in the target.
    void prepare(session::Session& target, Plan const& plan);
    bool move(session::Session& target, Plan const& plan, std::vector<std::string> const& queues);
    bool move_back(session::Session& target, Plan const& plan, std::vector<std::string> const& queues);

    /// Notes in the journal that nothing is left to resume.
    void finish();

private:
    struct Direction {
        session::Session& from;
        session::Session& to;
        Plan const& plan;
        char const* step;
        char const* outcome;
        bool skips_missing = false;
    };
    struct Replacing {
        void (*take_steps)(VhostClient&, Batch&, Note const&);
        char const* step;
        char const* outcome;
    };

    void record(char const* step, std::string const& subject, std::function<void()> const& work);
    bool run_batches(Replacing const& replacing, Plan const& plan, std::vector<std::string> const& queues);
    bool conclude(Replacement const& replacement, char const* outcome);
    /// Throws the first, after showing the others.
    void raise(base::Failures const& failures);
    bool drain(Direction const& direction, std::vector<std::string> queues);

    session::Session& m_source;
    procedure::Journal m_journal;
    Mover m_mover;
    Outcome m_outcome;
    session::Lock* m_lock;
};

} // namespace rmqha::migration
