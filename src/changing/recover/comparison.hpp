#pragma once

#include "recover/inventory.hpp"

namespace rmqha::recover {

/// How a cluster's queues differ from its inventory.
struct Comparison {
    enum class Kind {
        missing, ///< it is gone, and should be there
        down,
        weaker,  ///< it has fewer working replicas
        shorter, ///< it had no consumers, and has fewer messages
        unbound, ///< it lacks bindings
        lost,    ///< a step has deleted it, as announced
    };
    struct Change {
        Kind kind;
        QueueKey queue;
        std::string text; ///< begins with the queue's label
    };
    std::size_t queues = 0;          ///< that were compared
    std::vector<Change> changes{};   ///< in the order of Kind
    std::vector<std::string> gaps{}; ///< what could not be compared, and why
    std::string since{};             ///< when the inventory was taken, if an earlier run took it

    std::size_t count(Kind kind) const;
    /// Each queue answers and has its replicas, or was named as lost.
    bool is_healthy() const { return changes.empty() || changes.front().kind > Kind::weaker; }
};

/// What is to become of the queues that a step deletes.
enum class LostQueues { declared_again, stay_deleted };

/// With Facts::census. A replica on a node that is not among Census::members is not missed. Pure.
Comparison compare(Inventory const& inventory, Facts const& facts, LostQueues lost = LostQueues::declared_again);

} // namespace rmqha::recover
