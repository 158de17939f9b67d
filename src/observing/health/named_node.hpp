#pragma once

#include "base/node_name.hpp"
#include "health/snapshot.hpp"

#include <string>
#include <vector>

namespace rmqha::health {

/// Names and addresses of the snapshot's nodes, in their order. Pure.
std::vector<base::NodeIdentity> identities_of(Snapshot const& snapshot);

/// base::resolve_node() among the snapshot's nodes. Throws Error(data). Pure.
Node const& named_node(Snapshot const& snapshot, std::string const& word);

} // namespace rmqha::health
