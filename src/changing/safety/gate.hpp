#pragma once

#include "management/clients.hpp"
#include "safety/harms.hpp"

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

/// For a command that closes those of the current connections that `closes` chooses, among other things: warns of what
/// that deletes, and returns the command's question with the losses. `users`: those whom they are known to belong to.
std::string with_losses_of_closing(session::Session& session, std::string const& question,
                                   std::set<std::string> const& users,
                                   std::function<bool(management::ClientConnection const&)> const& closes);

/// The losses whose keys are not among these. Pure.
Harms unaccepted(Harms harms, std::set<std::string> const& accepted);
/// "--accept a,b" for these losses. Pure.
std::string accept_option(Harms const& losses);

} // namespace rmqha::safety
