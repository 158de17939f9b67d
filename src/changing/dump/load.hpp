#pragma once

#include "base/advice.hpp"
#include "dump/section_load.hpp"
#include "session/lock.hpp"

#include <deque>
#include <vector>

namespace rmqha::dump {

/// The key of --accept that lets the intact beginning of a damaged file be used.
inline constexpr auto k_damaged = "damaged";

/// Reads a whole file, and warns of queues that were in use or not read to their end. Throws Error(data), which names
/// the place, when it is cut or damaged and that is not accepted.
dumpfile::Contents checked_contents(session::Session& session, LoadOptions const& options);

/// The command that continues this load after it has stopped.
base::Advice resuming_command(session::Session& session, LoadOptions const& options);

/// A dump file into queues of the session's vhost. Not thread-safe.
class Load {
public:
    /// Checks the whole file, takes its lock, and looks at the targets. Throws Error when the file is damaged or is
    /// being loaded, a queue is missing, or `resume` and `restart` do not fit what an earlier run has left.
    Load(session::Session& session, LoadOptions options);

    /// One for each chosen section; what was done so far.
    std::vector<LoadReport> reports() const;
    /// The differences that keep run() from starting.
    std::vector<topology::Difference> obstacles() const;
    /// Stops at the first queue that does not take all its messages. Throws Error(no) for obstacles, and what ended it.
    void run(std::function<transfer::MoveProgress()> const& progress);

private:
    void choose_sections();
    std::string lock_name() const;
    void check_choice() const;
    void check_interruption() const;

    session::Session& m_session;
    LoadOptions const m_options;
    dumpfile::Contents const m_contents;
    std::optional<session::Lock> m_lock;
    session::Amqp m_amqp;
    std::deque<SectionLoad> m_sections;
};

} // namespace rmqha::dump
