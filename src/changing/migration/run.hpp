#pragma once

#include "base/file.hpp"
#include "migration/in_place.hpp"
#include "migration/mover.hpp"
#include "migration/plan.hpp"
#include "procedure/journal.hpp"

#include <functional>
#include <string>
#include <vector>

namespace rmqha::migration {

/// The queues whose messages the plan lets be moved now, in its order. Throws Error(no), which names the first
/// objection, when others are not ready; those that stay classic or are down do not count. Pure.
std::vector<std::string> ready_queues(Plan const& plan);

/// Told what became of a queue: "messages moved".
using Outcome = std::function<void(std::string const& queue, char const* outcome)>;

/// One run over the chosen queues, written down in the journal. Methods that return a bool say
/// whether they have seen that no message stayed behind.
class Run {
public:
    Run(session::Session& source, procedure::Journal journal, Mover mover, Outcome outcome);

    /// Keeps other runs out of the vhost from now on. Throws Error(unavailable) when one is at work.
    void lock();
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
    std::vector<base::FileLock> m_locks;
};

} // namespace rmqha::migration
