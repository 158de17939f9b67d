#pragma once

#include "base/clock.hpp"
#include "migration/facts.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

/// Which queues are migrated together, and how long that takes. Pure.
namespace rmqha::migration {

/// A queue with more messages has the broker, and the progress line, to itself.
inline constexpr std::uint64_t k_small_queue = 1000;

/// What the order and the speed of a run depend on.
struct Workload {
    std::map<std::string, std::uint64_t> messages{}; ///< by queue, with those of its spare queue
    std::map<std::string, std::size_t> bindings{};   ///< likewise
    /// The exchanges that choose a queue by the order in which the queues were bound, and those queues.
    std::set<std::string> hash_exchanges{};
    std::set<std::string> shards{};
    std::optional<std::uint64_t> queue_room{};
    std::optional<std::uint64_t> connection_room{};
    base::Duration round_trip{};
    std::size_t nodes = 1;
    base::Told<bool> default_exchange_used{}; ///< as in the facts
    std::string version{};                    ///< of the broker
};

Workload workload_of(Facts const& facts);

/// Queues that take each step of a replacement together.
struct Group {
    enum class Kind {
        small,  ///< several at once
        large,  ///< one after the other
        shards, ///< likewise, in the order of their names, in which they are likely to have been bound
    };
    Kind kind = Kind::small;
    std::vector<std::string> queues{};
};

/// Keeps the order of the queues, except for shards, which come last.
std::vector<Group> groups_of(std::vector<std::string> const& queues, Workload const& workload);

/// As people count: q2 comes before q10.
bool is_named_before(std::string const& left, std::string const& right);

enum class Way { in_place, rollback_in_place, elsewhere };

/// An estimate. In place, the consumers are stopped for so long.
std::chrono::seconds duration_of(Way way, std::vector<std::string> const& queues, Workload const& workload);

} // namespace rmqha::migration
