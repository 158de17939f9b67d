#pragma once

#include "logs/event.hpp"

#include <deque>
#include <map>

namespace rmqha::logs {

/// A node's output repeats parts of its log, or all of it, and goes further back. This takes from it only why a boot
/// has failed or the process was killed, and nothing twice. Not thread-safe.
class Outputs {
public:
    /// The node's log has messages from then on. The output of a node without a log counts whole.
    void add_log(std::size_t node, Time first);
    /// For the events of all logs and outputs, in order.
    bool counts(Event const& event);

private:
    std::map<std::size_t, Time> m_logs;
    std::deque<Event> m_recent; ///< failures
};

} // namespace rmqha::logs
