#pragma once

#include "health/answers.hpp"

namespace rmqha::health {

/// Fills in the queues of `snapshot`, whose nodes are known already: where they live, how deep they are, how many
/// copies they should have in a cluster of `members` nodes, and who told. Moves them out of `answers`, whose list of
/// them is empty then.
void add_queues(Snapshot& snapshot, Answers& answers, int members);

/// The members of a quorum queue or stream that take part, as far as the broker tells; else all.
std::vector<std::string> const& taking_part(management::Queue const& queue);

} // namespace rmqha::health
