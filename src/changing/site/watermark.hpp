#pragma once

#include "base/clock.hpp"

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace rmqha::site {

/// One observation of a queue at the active site, and of its copies.
struct Sample {
    base::TimePoint time{};  ///< when it was complete
    base::TimePoint as_of{}; ///< every message that was routed before this is reflected in the counts
    std::uint64_t ready = 0;
    std::uint64_t unacknowledged = 0;
    std::uint64_t total = 0; ///< also counts dead letters and retries that the queue holds back
    bool has_consumers = false;
    std::optional<std::uint64_t> redeliveries{};          ///< the broker's counter
    std::optional<base::milliseconds> consumer_timeout{}; ///< if the broker enforces it on all consumers

    std::optional<base::milliseconds> message_ttl{};

    /// Whether each copy stands for a message that the queue has taken in, and the queue delivers them in order.
    bool in_order = false;
    std::uint64_t received = 0;                ///< copies so far, without possible duplicates
    std::optional<std::uint64_t> in_transit{}; ///< copies that are still to be received
    base::TimePoint in_transit_as_of{};
};

/// Finds the time before which the active site has finished with every message of a queue.
///
/// A queue's length does not tell: a consumer can hold or requeue an old message while it acknowledges newer ones, so
/// the N messages of a queue need not be its newest N. A message is finished if the queue was empty after it came, or
/// if all of this is known:
///
/// 1. It was delivered: the queue has no more ready messages than have come after it.
/// 2. That delivery has ended: the queue had no unacknowledged message, or the longest hold has passed.
/// 3. It was not requeued: all that was ready then has been delivered since, and nothing was redelivered.
///
/// Instead of 2 and 3, a TTL will do: nothing was held when the message had expired, so that it could not be delivered
/// again, and all that was ready then has left since.
///
/// `max_hold` is the operator's word on how long consumers take, redeliveries included. Pure; bounded in memory.
class Watermark {
public:
    explicit Watermark(std::optional<base::milliseconds> max_hold) : m_max_hold(max_hold) {}

    void add(Sample const& sample);
    /// Call it when the queue could not be observed: counters may have been reset, and consumers lost.
    void interrupt() { m_history.clear(); }

    base::TimePoint finished_before() const { return m_finished; }
    /// Why newer copies are kept; empty if the queue was empty.
    std::string_view obstacle() const;

private:
    struct Entry {
        Sample sample;
        base::TimePoint delivered_before{};
    };

    base::TimePoint delivered_before(Sample const& sample) const;
    void note_disturbances(Sample const& sample);
    void advance();
    void forget();

    std::optional<base::milliseconds> m_max_hold;
    std::vector<Entry> m_history;
    base::TimePoint m_finished{};
    // The last time at which each of these may have happened.
    base::TimePoint m_out_of_order{};
    base::TimePoint m_redelivered{};
    base::TimePoint m_without_consumers{};
    base::TimePoint m_timeout_changed{};
};

} // namespace rmqha::site
