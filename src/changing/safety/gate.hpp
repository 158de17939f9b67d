#pragma once

#include "safety/harms.hpp"
#include "topology/difference.hpp"

#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::safety {

/// What a command passes before each step that disturbs nodes or clients. It remembers what the user was warned of, and
/// what the steps have cost. Not thread-safe.
class Gate {
public:
    /// `own`: queues that the command's load uses, besides those that rmqha has named.
    explicit Gate(session::Session& session, std::set<management::QueueKey> own = {});

    /// Adds to facts that have just been collected what harms_of() needs to judge these steps. Throws Interrupted.
    StopFacts complete(StopFacts facts, std::vector<StopQuestion> const& steps);

    /// Warns of the losses and deletions that it has not warned of before. Returns the losses among these: those that
    /// nobody has agreed to yet.
    Harms announce(Harms const& harms);

    /// Notes that the step is taken.
    void record(StopFacts const& facts, StopQuestion const& step);
    /// Of all steps so far.
    Harms const& losses() const noexcept { return m_losses; }

private:
    session::Session& m_session;
    std::set<management::QueueKey> m_own;
    std::set<std::tuple<std::string, std::string, bool>> m_announced; ///< object, code, and whether it is a loss
    std::map<management::QueueKey, std::uint64_t> m_disconnections;
    Harms m_losses;
};

/// Calls `observe` until its losses are all accepted, or one of the others is not being consumed, or their number has
/// stopped falling. Returns its last result. Throws Interrupted.
Harms await_consumers(session::Session& session, std::set<std::string> const& accepted,
                      std::function<Harms()> const& observe);

/// The losses whose keys are not among these. Pure.
Harms unaccepted(Harms harms, std::set<std::string> const& accepted);
/// One for each key of these losses. Pure.
std::vector<topology::Obstacle> obstacles_of(Harms const& losses);
/// "--accept a,b" for these losses. Pure.
std::string accept_option(Harms const& losses);

} // namespace rmqha::safety
