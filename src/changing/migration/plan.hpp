#pragma once

#include "migration/schedule.hpp"
#include "migration/spare.hpp"
#include "migration/verdict.hpp"

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace rmqha::migration {

struct PlanOptions {
    std::set<std::string> accepted{}; ///< keys of reasons and differences that are no obstacle
    bool named = true;                ///< the user named the queues, so one that stays classic is an obstacle
};

struct QueueVerdict {
    std::string name;
    base::Told<std::uint64_t> messages;
    Verdict verdict = Verdict::ready;
    std::vector<Reason> reasons{}; ///< the gravest first
    Spare spare{};                 ///< for a replacement in place
    bool follows = false; ///< it stays classic, but its clients have declared it in the target: its messages go there
    bool expires = false; ///< the broker deletes it when it is not used

    /// Whether it is a classic queue that need not stay one.
    bool is_candidate() const { return verdict != Verdict::done && verdict != Verdict::stays_classic; }
    bool is_down() const;
};

/// What the vhost of the quorum queues lacks.
struct Declarations {
    std::vector<management::Policy> policies{};
    std::vector<topology::Exchange> exchanges{};
    std::vector<topology::Queue> queues{};
    std::vector<topology::Binding> bindings{};
};

struct Plan {
    std::string vhost;
    std::vector<QueueVerdict> queues; ///< in the order to migrate them: where dead letters go first, then small ones
    std::vector<PolicySplit> policies;
    std::vector<topology::Difference> differences; ///< those that are not about one of `queues`
    std::vector<topology::Difference> obstacles;   ///< those of them that have to be accepted first
    Declarations declarations;                     ///< in place, only the policies that lift the delivery limit
    std::uint64_t messages = 0;                    ///< of queues that are classic and need not stay so
    bool messages_known = true;                    ///< of all of them
    Workload workload{};
    std::chrono::seconds time_to_move{0}; ///< of the whole run, for those queues
    bool stops_consumers = false;         ///< for that time
    bool ready = true;                    ///< nothing stands in the way of the migration
};

/// What it takes to make quorum queues of Facts::queues, and what would be different afterwards. Pure.
Plan plan_of(Facts const& facts, PlanOptions const& options);

/// The way back for those of Facts::queues that are quorum queues, except for `begun` ones: they are ready, unless the
/// plan has obstacles. Pure.
Plan plan_of_undoing(Facts const& facts, std::vector<std::string> const& begun, std::set<std::string> const& accepted);

} // namespace rmqha::migration
