#pragma once

#include "recover/decision.hpp"

#include <optional>
#include <string>
#include <vector>

// Whether the nodes are as dispensable as they were: every replica group has its members, and they take part. All pure.
namespace rmqha::recover {

/// For a cluster whose members all serve: restores members that do not run, and adds those that are missing on the
/// wanted nodes. For the whole cluster, a single member that was not declared is too few. Nothing: no member is
/// missing.
std::optional<Decision> step_for_replicas(Facts const& facts, Wanted const& wanted, Tried const& tried);

/// The same without adding any: restores members that do not run, and waits until each group works.
std::optional<Decision> step_for_members(Facts const& facts, Tried const& tried);

/// Starts the members of quorum queues, the stream coordinator and services that should run on `node`. Nothing: all do.
std::optional<Step> restore_step(Census const& census, std::string const& node);

/// Whether the queue or stream should have a member on `node`, and has none. It should if it has fewer than it was
/// declared with, or an even number that was not declared. One with a single member may always have been so, and
/// gets another only if `node` has lost its data.
bool lacks_member(ReplicaGroup const& group, std::string const& node, Facts const& facts, Tried const& tried);

/// A wait while the cluster may still settle by itself; afterwards the end.
Decision wait_or_stuck(Facts const& facts, Stuck const& stuck);

} // namespace rmqha::recover
