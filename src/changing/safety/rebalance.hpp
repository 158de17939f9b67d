#pragma once

#include "base/advice.hpp"
#include "base/clock.hpp"
#include "health/snapshot.hpp"

#include <string>
#include <vector>

namespace rmqha::queues {
class Rebalancer;
}
namespace rmqha::session {
class Session;
}

/// Moves leaders without losing messages, or leaving mirrors unsynchronised.
namespace rmqha::safety {

/// Why the broker must not rebalance the leaders of all queues; empty when it may.
struct RebalanceVerdict {
    std::string refusal{};
    base::Advice remedy{};

    explicit operator bool() const noexcept { return refusal.empty(); }
};
/// `synchronises`: the caller restores the mirrors afterwards, see restore_replicas(). Pure.
struct RebalanceIntent {
    bool synchronises = true;
};
RebalanceVerdict may_rebalance(health::Snapshot const& snapshot, RebalanceIntent intent = {});

/// RabbitMQ's tool for as many queues as may be rebalanced. Pure.
std::vector<std::string> rebalance_command(health::Snapshot const& snapshot);

/// Whether the leaders are skewed, and mirrored queues are among them. The broker moves such a leader only to a node
/// that has a mirror, and the node that was restarted last may have none; each move places the mirrors anew. Pure.
bool needs_another_rebalance(health::Snapshot const& snapshot);

/// Returns the cluster as it is now. Throws Error(unavailable) if moving leaders can lose messages.
health::Snapshot require_safe_move(session::Session& session);

/// After require_safe_move(), runs `rebalancer` and synchronises the new mirrors. Throws as they do.
void move_leaders(session::Session& session, queues::Rebalancer& rebalancer, base::milliseconds timeout);

} // namespace rmqha::safety
