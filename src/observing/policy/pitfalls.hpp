#pragma once

#include "base/advice.hpp"
#include "policy/effective.hpp"
#include "policy/targets.hpp"

#include <string>
#include <vector>

namespace rmqha::policy {

/// Something in force at a queue that loses messages, or does not do what it says.
struct Pitfall {
    std::string code; ///< as lint() has it: POLICY-OVERFLOW, POLICY-AT-LEAST-ONCE, POLICY-DELIVERY-LIMIT,
                      ///< POLICY-DEAD-LETTERS
    std::string key;  ///< whose value is to blame: "overflow"
    std::string text;
    base::Advice remedy;      ///< a full sentence
    bool fills_queue = false; ///< what it keeps makes the queue refuse messages in the end
};

/// Those of one queue: its own arguments and what its policies have in force, together. Without `targets` nothing is
/// said of where dead letters go. Source: rabbit_quorum_queue.erl, rabbit_fifo.erl and rabbit_dead_letter.erl.
std::vector<Pitfall> pitfalls_of(PolicyQueue const& queue, PolicyDefinition const& policies, Rules const& rules,
                                 Targets const* targets = nullptr);

/// The same of a policy not yet in force, as far as it alone tells: for queues that it may be applied to.
std::vector<Pitfall> pitfalls_of(Policy const& policy);

/// Those of `after` that the policy that it replaces does not have.
std::vector<Pitfall> new_pitfalls(Policy const& before, Policy const& after);

} // namespace rmqha::policy
