#pragma once

#include "base/clock.hpp"
#include "base/told.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::topology {

/// Quorum queues and streams report their length every 5 s by default, so after this time they have done it once.
inline constexpr base::milliseconds k_tick_time = std::chrono::seconds(6);

/// A number of messages: exact, a lower bound, or not known.
struct [[nodiscard]] Count {
    base::Told<std::uint64_t> number{};
    bool exact = false; ///< else there were so many a few seconds ago, and there may be more

    bool is_zero() const { return exact && number == 0U; }
    std::uint64_t lower_bound() const { return number.lower_bound(); }
};
/// Not known unless both are.
Count operator+(Count const& left, Count const& right);

/// What a queue holds, according to the management API. Current for a classic queue; as of the last tick for others,
/// which report 0 before their first.
struct Depth {
    base::Told<std::uint64_t> ready{};
    base::Told<std::uint64_t> unacknowledged{};
    base::Told<std::uint64_t> total{}; ///< both, and what a quorum queue withholds
    std::string type{};                ///< these three are empty where they are not reported
    std::string state{};
    std::string leader{};
    bool is_disputed = false; ///< two nodes claim to lead it

    bool is_down() const { return state == "down" || state == "minority" || state == "crashed" || state == "stopped"; }
};

/// The answer to a passive declare. Current, but a quorum queue that is slow or has no leader is said to have neither
/// messages nor consumers, and a stream gives the length of its last tick.
struct Declared {
    std::uint64_t ready = 0;
    std::uint64_t consumers = 0;
};

/// What the broker has said about one queue.
struct CountEvidence {
    enum class Probe { not_wanted, missing, empty }; ///< basic.get, which only the queue itself answers

    Depth depth{};
    std::optional<Declared> declared{};
    Probe probe = Probe::not_wanted;
    int ticks = 0; ///< whole k_tick_time between the moment that the count is about and these answers
    /// A quorum queue may have begun to withhold messages since its last tick. Nothing else shows those.
    bool may_withhold = false;
};

/// The messages of one queue. An exact count misses none that was there at the moment that it is about, and still is.
struct [[nodiscard]] QueueCount {
    Count ready{};
    Count purged{}; ///< what a purge drops: the ready and the withheld
    Count total{};
    base::Told<std::uint64_t> unacknowledged{};
    /// Scheduled messages, delayed retries and dead letters that wait for their target, as of the last tick. No
    /// consumer gets them.
    base::Told<std::uint64_t> withheld{};
    base::Told<std::uint64_t> consumers{};
    bool is_behind = false; ///< the last tick is out of date, or may lack withheld messages
    bool is_gone = false;   ///< there is no such queue
    std::string problem{};  ///< why a request failed; empty if none did
    bool is_ticked = false; ///< a quorum queue or stream, whose figures are those of its last tick
};

/// Where the sources disagree, the larger figure counts. Pure.
QueueCount count_of(CountEvidence const& evidence);

} // namespace rmqha::topology
