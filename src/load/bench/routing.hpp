#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

namespace rmqha::bench {

/// Which of the queues, counted from 0, a message goes to.
struct Routing {
    std::size_t queues = 1;
    bool in_turn = false; ///< each producer's messages go to all queues in turn; else each producer has one queue

    std::size_t queue_of(std::size_t producer, std::uint64_t number) const noexcept
    {
        return (producer + (in_turn ? number : 0)) % queues;
    }
    /// The first of a producer's numbers that goes to that queue, if any does; the others follow at every step().
    std::optional<std::uint64_t> first(std::size_t producer, std::size_t queue) const noexcept
    {
        auto const ahead = (queue + queues - producer % queues) % queues;
        return in_turn || ahead == 0 ? std::optional<std::uint64_t>(ahead) : std::nullopt;
    }
    std::uint64_t step() const noexcept { return in_turn ? queues : 1; }
};

} // namespace rmqha::bench
