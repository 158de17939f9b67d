#pragma once

#include "session/management.hpp"
#include "topology/message_count.hpp"

#include <map>
#include <mutex>
#include <optional>
#include <string>

namespace rmqha::migration {

/// The list of a vhost's queues, shared by those who would each ask for it: nothing else shows that a quorum queue
/// holds no unacknowledged message. Thread-safe.
class DepthList {
public:
    /// From a list that was asked for at `not_before` or later, and came at most a tick ago. Nothing if there is no
    /// answer, or it lacks the queue.
    std::optional<topology::Depth> find(session::Session& session, std::string const& queue,
                                        base::TimePoint not_before);

private:
    std::mutex m_mutex; ///< for all that follows
    std::optional<base::TimePoint> m_asked;
    base::TimePoint m_answered;
    std::map<std::string, topology::Depth> m_depths;
};

} // namespace rmqha::migration
