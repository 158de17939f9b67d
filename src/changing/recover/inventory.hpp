#pragma once

#include "recover/losses.hpp"

namespace rmqha::recover {

/// The durable queues of a cluster before a procedure, and what its steps were said to lose.
struct Inventory {
    enum class Source {
        disk,   ///< only its name is known, from a node that was down
        later,  ///< its length was first seen after a step
        before, ///< from a census before the first step
    };
    struct Entry {
        ReplicaGroup queue;
        Source source = Source::before;
        std::optional<Loss> loss{}; ///< never Loss::copy
    };
    std::map<QueueKey, Entry> queues{};
    bool has_begun = false; ///< a step was taken
    bool is_listed = false; ///< a node has listed the queues
    bool has_bindings = false;
};

/// Notes what the facts add before this step, and what the step loses. Pure.
void add_step(Inventory& inventory, Facts const& facts, Step const& step);

/// Adds to facts with a census what the cluster has to get back: Facts::undeclared, and the number of replicas of a
/// queue that has fewer than before, as its declared size. Pure.
void add_expectations(Facts& facts, Inventory const& inventory);

/// The queues of the inventory that the census `before` a step had, that are gone now, and that no step has named.
/// Pure.
std::vector<ReplicaGroup const*> vanished_queues(Inventory const& inventory, Census const& before, Facts const& now);

/// Those of `before` that `now` lacks. Pure.
std::vector<Binding> missing_bindings(ReplicaGroup const& before, ReplicaGroup const& now);

} // namespace rmqha::recover
