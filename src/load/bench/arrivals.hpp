#pragma once

#include "bench/number_set.hpp"
#include "bench/routing.hpp"
#include "bench/silence.hpp"
#include "bench/stamp.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace rmqha::bench {

/// Messages of one producer, by number: `count` of them from `first` on.
struct NumberRange {
    std::uint64_t first = 0;
    std::uint64_t count = 0;
};

/// What a producer says of its messages 0 to `count` - 1: all but `failed` are the broker's now.
struct Claim {
    std::uint64_t count = 0;
    std::vector<NumberRange> failed;
};

/// What came to the consumers that share the messages of a queue, or to one that reads a whole stream. They all belong
/// to one thread.
class Arrivals {
public:
    Arrivals(Routing routing, std::size_t queue) : m_routing(routing), m_step(routing.step()), m_queue(queue) {}

    /// What one of the consumers had of each producer: the newest number + 1.
    using Newest = std::vector<std::uint64_t>;

    void take(Stamp const& stamp, bool redelivered, Newest& newest);
    void take_stranger() noexcept { ++m_strangers; }

    std::size_t queue() const noexcept { return m_queue; }
    std::uint64_t distinct() const noexcept { return m_distinct; }
    /// Came again without the broker's mark for that.
    std::uint64_t duplicated() const noexcept { return m_duplicated; }
    /// Came after a younger one, both unmarked.
    std::uint64_t reordered() const noexcept { return m_reordered; }
    std::uint64_t strangers() const noexcept { return m_strangers; } ///< not of this run
    /// Of what the producers claim to be in this queue, how much never came.
    std::uint64_t missing(std::vector<Claim> const& claims) const;

    Silence silence;

private:
    Routing m_routing;
    std::uint64_t m_step;
    std::size_t m_queue;
    std::vector<NumberSet> m_producers; ///< numbers / m_step: without those that go elsewhere
    std::uint64_t m_distinct = 0;
    std::uint64_t m_duplicated = 0;
    std::uint64_t m_reordered = 0;
    std::uint64_t m_strangers = 0;
};

inline void Arrivals::take(Stamp const& stamp, bool redelivered, Newest& newest)
{
    if (stamp.producer >= m_producers.size()) {
        m_producers.resize(stamp.producer + std::size_t{1});
    }
    if (stamp.producer >= newest.size()) {
        newest.resize(stamp.producer + std::size_t{1});
    }
    auto const place = m_step == 1 ? stamp.number : stamp.number / m_step;
    bool const fresh = m_producers[stamp.producer].insert(place);
    m_distinct += fresh ? 1 : 0;
    m_duplicated += fresh ? 0 : 1;
    if (redelivered) {
        return; // what is put back comes late
    }
    auto& last = newest[stamp.producer];
    if (stamp.number >= last) {
        last = stamp.number + 1;
    } else {
        m_reordered += fresh ? 1 : 0;
    }
}

} // namespace rmqha::bench
