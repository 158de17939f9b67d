#pragma once

#include "topology/model.hpp"

#include <string>
#include <vector>

namespace rmqha::migration {

/// A queue of the source, and the queue that takes its place.
struct Successor {
    topology::Queue const* before = nullptr;
    topology::Queue after;
};

/// A policy that gives queues or exchanges the settings that another one gave them, and no longer would.
struct PolicySplit {
    management::Policy before;       ///< without a name: they had none, and would get one
    management::Policy after;        ///< to be set besides it
    std::vector<std::string> queues; ///< that need it, sorted
};

struct NeededPolicies {
    std::vector<management::Policy> copies; ///< of the source, as they are
    std::vector<PolicySplit> splits;

    std::vector<management::Policy> all() const;
};

/// The policies that `target` lacks for these queues and exchanges of `source` to keep their settings. None of them
/// changes another queue or exchange of the target, or overrules a key that was set there on purpose. `added`: keys
/// that the successors of classic queues get besides. Pure.
NeededPolicies needed_policies(topology::Model const& source, topology::Topology const& target,
                               std::vector<Successor> const& queues,
                               std::vector<topology::Exchange const*> const& exchanges,
                               management::PolicyDefinition const& added = {});

/// A definition that means nothing to a quorum queue, for a policy that only has to outrank others.
management::PolicyDefinition neutral_definition();
/// A priority above that of all these policies.
double priority_above(std::vector<management::Policy> const& policies);

} // namespace rmqha::migration
