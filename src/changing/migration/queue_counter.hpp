#pragma once

#include "base/error.hpp"
#include "migration/depth_list.hpp"

#include <functional>
#include <optional>
#include <string>

namespace rmqha::migration {

/// What a queue holds, and who uses it.
struct Contents {
    std::uint64_t ready = 0;
    std::uint64_t held = 0;     ///< delivered and not acknowledged
    std::uint64_t withheld = 0; ///< see topology::QueueCount
    std::uint64_t consumers = 0;
    bool is_empty = false; ///< for certain
};

/// For a queue that cannot be deleted, because it still has delayed or dead-lettered messages.
base::Error withheld_error(std::string const& queue, std::uint64_t messages, base::ExitCode code);

/// Counts the messages and consumers of the queues in a session's vhost. Thread-safe.
class QueueCounter {
public:
    /// The session whose node is asked about a queue.
    using SessionFor = std::function<session::Session&(std::string const& queue)>;

    QueueCounter(session::Session& session, SessionFor session_for);

    /// As the list of queues had it at `since` or later; nothing if it does not say.
    std::optional<topology::Depth> listed(std::string const& queue, base::TimePoint since);
    /// Without consumers, too. False says nothing.
    bool is_listed_as_empty(std::string const& queue, base::TimePoint not_before);
    /// Exactly, as of `since`. Throws Error(unavailable) when the queue does not say.
    Contents contents(std::string const& queue, base::TimePoint since);
    /// The same, always by asking the queue. Without `since`, the numbers of a quorum queue may be 5 s old.
    Contents count(std::string const& queue, std::optional<base::TimePoint> since);
    /// Waits a little for its consumers to leave, and to settle their messages. Throws Error(no) that names who does
    /// not.
    void wait_until_unused(std::string const& queue);

private:
    session::Session& m_session;
    SessionFor m_session_for;
    std::string m_vhost;
    DepthList m_depths;
};

} // namespace rmqha::migration
