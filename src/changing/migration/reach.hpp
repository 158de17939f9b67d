#pragma once

#include "topology/model.hpp"

#include <string>
#include <vector>

namespace rmqha::migration {

/// The part of a vhost that some queues depend on, and that their messages can reach. Points into the model.
struct Reach {
    std::vector<topology::Exchange const*> exchanges;
    /// Quorum queues and streams on the way. They need no migration, and are declared in the target as they are.
    std::vector<topology::Queue const*> companions;
    std::vector<topology::Queue const*> left_behind; ///< the other queues on the way
    std::vector<topology::Binding const*> bindings;  ///< to the exchanges, the companions and the queues themselves
};

/// Follows bindings, alternate exchanges and dead-letter exchanges from these queues, in both directions from an
/// exchange. Pure.
Reach reach_of(topology::Model const& model, std::vector<std::string> const& queues);

} // namespace rmqha::migration
