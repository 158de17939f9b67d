#pragma once

#include "base/advice.hpp"
#include "orchestrator/remedies.hpp"

// All of it is pure.
namespace rmqha::orchestrator {

/// Why a node will not run as it should until a person has changed something in Kubernetes or Docker.
struct Obstacle {
    enum class Kind {
        renamed,     ///< its container has a new random host name
        scaled_down, ///< its ordinal is not among those that the set wants
        deadlock,    ///< its pod waits for an earlier one, which cannot be ready if it waits for this node
        pending,
        hook, ///< its pod's preStop hook waits for a majority that is being deleted too
    };
    Kind kind;
    std::string node;
    std::string reason;
    base::Advice remedy;
    Lines commands{};        ///< that follow the remedy
    std::string waits_for{}; ///< of a deadlock: the node of that earlier pod
};

/// At most one for each node; what must be removed first comes first.
std::vector<Obstacle> obstacles_in(Facts const& facts);

/// The remedy in one line. For several commands, it names the command that prints them.
base::Advice short_remedy(Obstacle const& obstacle);

/// What Kubernetes is doing about a node that has no obstacle and does not run yet: "pod mq-1 is being created".
std::string progress_of(Facts const& facts, std::string const& node);

} // namespace rmqha::orchestrator
