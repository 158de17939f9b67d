#pragma once

#include "flow/balance.hpp"
#include "flow/collect.hpp"
#include "health/findings.hpp"
#include "health/log_findings.hpp"
#include "topology/delayed.hpp"
#include "topology/topology.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

namespace rmqha::queues {

/// The way of messages to and from one queue.
struct QueuePath {
    flow::Queue queue;
    flow::Facts facts; ///< with the publishers and exchanges of its vhost, and the channels of its consumers
    std::vector<topology::Binding> bindings{};
    std::vector<health::Finding> findings{}; ///< about it, its links and the publishers of its vhost; the worst first
    std::vector<health::Finding> gaps{};
    flow::Limits limits{};
    std::uint64_t fresh = 0; ///< messages that were counted just now in a queue whose statistics say that it is empty
    std::vector<topology::DelayedMessages> delayed{}; ///< of the exchanges that it is bound to, if it is empty
    std::optional<flow::Balance> balance{};
    logs::RecentLogs logs{};               ///< the errors of clients that may use it
    std::optional<health::Gap> logs_gap{}; ///< why they were not read, or not all of them

    /// The shovels and federation links that empty or feed it.
    std::vector<flow::Link const*> links() const;

    /// Null if it was not listed.
    flow::Exchange const* exchange(std::string const& name) const;
};

/// With `observe`, it looks twice. Throws Error(no) if there is no such queue, and as read_view() does.
QueuePath get_queue_path(session::Session& session, std::string const& name, config::Thresholds const& thresholds,
                         base::milliseconds observe, health::LogSource const& logs);

} // namespace rmqha::queues
