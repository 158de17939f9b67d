#pragma once

#include "base/clock.hpp"
#include "health/snapshot.hpp"
#include "management/queue_checks.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace rmqha::session {
class Session;
}

/// Leaves no queue weaker than a command found it.
namespace rmqha::safety {

/// How many replicas of each replicated queue are online or synchronised, the leader included.
using Replicas = std::map<management::QueueKey, std::size_t>;

/// rmqha's own queues are left out. Pure.
Replicas replicas_of(health::Snapshot const& snapshot);

/// The queues that have fewer than `before`, as far as the cluster still has nodes for them. Pure.
std::vector<health::Queue const*> weaker_queues(Replicas const& before, health::Snapshot const& now);

/// Asks the broker to synchronise mirrors, for a few queues at a time: each is blocked meanwhile. Not thread-safe.
class MirrorSync {
public:
    explicit MirrorSync(session::Session& session) : m_session(session) {}

    /// Call it at each poll; it passes over queues without an unsynchronised mirror. Returns why a request failed, or
    /// nothing. A stop does not end it.
    std::string advance(std::vector<health::Queue const*> const& queues);

private:
    session::Session& m_session;
    std::map<management::QueueKey, base::TimePoint> m_requested;
};

struct RestoreOptions {
    base::milliseconds timeout = std::chrono::minutes(10);
    base::Stop const* stop = nullptr; ///< null: the session's
};

/// Returns once no queue is weaker than `before`, and synchronises mirrors to that end. Throws Error(unavailable) at
/// the timeout, and Interrupted.
void restore_replicas(session::Session& session, Replicas const& before, RestoreOptions const& options = {});

} // namespace rmqha::safety
