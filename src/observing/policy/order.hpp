#pragma once

#include "policy/plan.hpp"

#include <vector>

namespace rmqha::policy {

/// A queue on its way from what is in force to what shall be.
struct Passage {
    PolicyQueue queue;
    std::vector<std::string> keys; ///< it has them before and after, so it must not lose them in between
};

/// Puts the changes into an order in which no queue loses one of its keys on the way: takes next the first change that
/// costs none; when each does, the first. `actual` are the policies before, `passages` the queues that any change
/// concerns. Throws what `checkpoint` throws.
void put_in_order(std::vector<Change>& changes, std::vector<Policy> const& actual, std::vector<Passage> const& passages,
                  Rules const& rules, Checkpoint const& checkpoint);

} // namespace rmqha::policy
