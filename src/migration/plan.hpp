#pragma once

#include "migration/verdict.hpp"

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace rmqha::migration {

/// A policy that would no longer apply to some queues, since it has keys that quorum queues do not take.
struct PolicySplit {
    management::Policy before;
    management::Policy after;        ///< to be set besides it; no keys in its definition: there is no need for one
    std::vector<std::string> queues; ///< that need it, sorted
};

struct PlanOptions {
    std::set<std::string> accepted; ///< Reason::key of what is no obstacle
    double rate = 1000;             ///< messages moved per second
};

struct Plan {
    std::vector<QueueVerdict> queues; ///< in the order to migrate them: where dead letters go first, then small ones
    std::vector<PolicySplit> policies;
    std::vector<management::Policy> kept; ///< policies that quorum queues take as they are
    std::uint64_t messages = 0;           ///< of queues that are classic and need not stay so
    bool messages_known = true;           ///< of all of them
    std::chrono::seconds time_to_move{0};
    management::PolicyDefinition added_arguments; ///< that every quorum queue is declared with

    /// Whether every queue can be migrated now, or is no classic queue.
    bool ready() const;
};

/// What it takes to make quorum queues of these queues. Points into `facts`. Pure.
Plan plan_of(Facts const& facts, PlanOptions const& options);

} // namespace rmqha::migration
