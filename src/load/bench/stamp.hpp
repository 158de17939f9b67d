#pragma once

#include "base/clock.hpp"

#include <array>
#include <cstdint>
#include <cstring>

namespace rmqha::bench {

/// What every message carries in the first 16 bytes of its body: whose it is, its number, and when it was due.
struct Stamp {
    std::uint16_t run = 0;      ///< tells this run's messages from others'
    std::uint16_t producer = 0; ///< from 0
    std::uint64_t number = 0;   ///< of the producer's messages, from 0; 48 bits travel
    base::TimePoint due;        ///< its last 48 bits travel, in nanoseconds of a steady clock that all of the run go by

    static constexpr std::size_t k_size = 16;
    using Bytes = std::array<char, k_size>;

    Bytes encode() const noexcept
    {
        std::array<std::uint64_t, 2> const words{
            std::uint64_t{run} << k_bits | (static_cast<std::uint64_t>(due.time_since_epoch().count()) & k_mask),
            std::uint64_t{producer} << k_bits | (number & k_mask)};
        Bytes bytes;
        std::memcpy(bytes.data(), words.data(), bytes.size());
        return bytes;
    }

    /// `now` tells the rest of the time: right for anything less than three days old.
    static Stamp decode(Bytes const& bytes, base::TimePoint now) noexcept
    {
        std::array<std::uint64_t, 2> words;
        std::memcpy(words.data(), bytes.data(), bytes.size());
        auto const age = (static_cast<std::uint64_t>(now.time_since_epoch().count()) - words[0]) & k_mask;
        // Who reads a clock right after another may be a little behind it.
        auto const signed_age = age > k_mask / 2
                                    ? static_cast<std::int64_t>(age) - static_cast<std::int64_t>(k_mask) - 1
                                    : static_cast<std::int64_t>(age);
        return {.run = static_cast<std::uint16_t>(words[0] >> k_bits),
                .producer = static_cast<std::uint16_t>(words[1] >> k_bits),
                .number = words[1] & k_mask,
                .due = now - base::Duration(signed_age)};
    }

private:
    static constexpr unsigned k_bits = 48;
    static constexpr std::uint64_t k_mask = (std::uint64_t{1} << k_bits) - 1;
};

} // namespace rmqha::bench
