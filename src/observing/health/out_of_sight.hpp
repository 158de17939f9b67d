#pragma once

#include "health/snapshot.hpp"

#include <set>
#include <string>

namespace rmqha::health {

/// Whether the finding `code` rests on the number of a queue's messages or consumers. Pure.
bool needs_counts(std::string const& code);

/// What a snapshot is silent about because the object is down, or was not counted in time: messages and consumers of a
/// queue without a leader, how far behind a member on a dead node is, the disk and the certificate of such a node. Such
/// problems are neither found nor over.
class OutOfSight {
public:
    OutOfSight() = default;
    explicit OutOfSight(Snapshot const& snapshot);

    /// Whether `object` may still have the problem `code`. Pure.
    bool contains(std::string const& code, Object const& object) const;

private:
    std::set<std::string> m_nodes;      ///< that are down
    std::set<std::string> m_uncounted;  ///< queues
    std::set<std::string> m_unlagged;   ///< queues with a member whose place in the log is not known
    std::set<std::string> m_unexamined; ///< queues whose flow it was not their turn to have checked
    std::set<std::string> m_unreported; ///< codes of flow that the broker reported nothing for
};

/// Whether the depths of all queues are known: a sum of some would be too low, and look like messages consumed. Queues
/// that live no longer than their clients come between two counts, and are left out. Pure.
bool all_counted(Snapshot const& snapshot);

/// A resource alarm of the node: that one which is down has none does not mean that all is well there. Pure.
base::Told<bool> known_alarm(Node const& node, base::Told<bool> const& alarm);

} // namespace rmqha::health
