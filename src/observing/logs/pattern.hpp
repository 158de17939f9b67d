#pragma once

#include "logs/event.hpp"

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace rmqha::logs {

/// A line that a pattern was found in, and what else of its message there is.
struct Message {
    std::string_view line; ///< without its prefix
    std::string_view head; ///< the message's first line; may be this one
    std::string_view rest; ///< the lines after this one, as far as they were kept
    std::string_view from; ///< this line and those
};

/// What a message says in one of its lines. The texts are those of RabbitMQ 3.8 to 4.3.
struct Pattern {
    std::string_view
        start; ///< what the line begins with, four bytes or more; empty: of errors, whatever it begins with
    std::string_view within; ///< what it has further on, six bytes or more when there is no start; empty: anything
    Kind kind;
    /// Fills in subject and detail, may change the kind; false: it is nothing after all. Null: kind says it all.
    bool (*read)(Message const& message, Event& event) = nullptr;
};

// By what they are about.
std::span<Pattern const> cluster_patterns();
std::span<Pattern const> life_patterns();
std::span<Pattern const> resource_patterns();
std::span<Pattern const> queue_patterns();
std::span<Pattern const> client_patterns();

/// All patterns, found fast: most lines of a log are passed over after a look at their first four bytes. Thread-safe.
class Patterns {
public:
    Patterns();

    /// The pattern for a line that begins so.
    Pattern const* find_start(std::string_view line) const noexcept;
    /// The pattern without a start that is found first within a line: Wu and Manber's way of searching for several
    /// words at once, with blocks of two bytes ("A fast algorithm for multi-pattern searching", 1994).
    Pattern const* find_within(std::string_view line) const noexcept;

private:
    struct Slot {
        std::uint32_t key = 0; ///< the first four bytes; 0: nothing here
        std::uint16_t first = 0;
        std::uint16_t count = 0;
    };

    std::vector<Pattern> m_starts; ///< those that begin alike side by side
    std::vector<Slot> m_slots;     ///< a hash table without deletions
    std::vector<Pattern> m_words;
    std::vector<std::uint8_t> m_shift;
    std::size_t m_shortest = 0; ///< word's length
};

Patterns const& patterns();

} // namespace rmqha::logs
