#pragma once

#include "base/advice.hpp"
#include "recover/decision.hpp"

// Where Kubernetes, and not rmqha, has to bring a node back. All of it is pure.
namespace rmqha::recover {

/// For the first obstacle of these nodes that concerns `wanted`.
std::optional<Stuck> stuck_at_obstacle(Facts const& facts, Wanted const& wanted);

/// For a node that could not be asked, because its container has no room for RabbitMQ's tools.
std::optional<Stuck> stuck_at_full_container(Facts const& facts);

/// For a node whose pod is on its way in or out.
std::optional<Wait> wait_for_pod(Facts const& facts, Node const& node);

/// For a node that serves, while its pod is not ready or its container not healthy.
std::optional<Decision> wait_for_readiness(Facts const& facts);

/// For nodes that were given up, and whose pods the StatefulSet no longer wants.
std::optional<Stuck> stuck_at_removed_pods(Facts const& facts, std::vector<std::string> const& given_up);

/// For survivors that their startup probe keeps from clients; empty if there are none.
std::string unready_survivors(Facts const& facts);

/// What is left to undo in Kubernetes once all nodes are back; empty if nothing is.
base::Advice left_to_undo(Facts const& facts);

} // namespace rmqha::recover
