#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

/// What a queue with waiting messages is for, and what has lately happened to it, from the broker's own samples. Pure.
namespace rmqha::flow {

enum class Role {
    work,  ///< it has been consumed, or nothing else is known
    batch, ///< messages waited, and were then taken in one go
    dead_letters,
    errors,    ///< where a framework puts the messages that failed
    buffer,    ///< never consumed, and bounded by a length limit or a TTL
    abandoned, ///< not consumed since the broker began to count
};

enum class Trend {
    unknown,
    resting, ///< it does not grow, and nobody is expected to read it
    steady,  ///< it does not grow
    growing,
    deserted, ///< it was consumed until lately, and has no consumers now
};

/// As in JSON.
std::string_view to_string(Role role);
std::string_view to_string(Trend trend);

inline constexpr std::chrono::minutes k_backlog_window{10};

struct Backlog {
    Role role = Role::work;
    Trend trend = Trend::unknown;
    std::uint64_t messages = 0;
    std::uint64_t growth = 0;
    std::chrono::minutes age{};    ///< the growth began, or the consumers left, at most this long ago
    bool was_brief = false;        ///< it was last consumed for only a minute or two
    std::uint64_t redelivered = 0; ///< within the window; 0 unless that went on, and little was acknowledged
};

/// The length and the counters of a queue at one moment.
struct MinuteSample {
    std::int64_t messages = 0;
    std::int64_t published = 0;
    std::int64_t consumed = 0;
    std::int64_t redelivered = 0;

    bool operator==(MinuteSample const&) const = default;
};

struct BacklogFacts {
    std::string name{};
    std::uint64_t messages = 0;
    bool has_consumers = false;
    bool gets_dead_letters = false; ///< of a queue with consumers
    bool is_bounded = false;        ///< it drops its oldest messages
    bool may_lose = false;          ///< messages can leave it without being consumed
    /// A minute apart and the oldest first; the last one is the present. Empty: not known.
    std::vector<MinuteSample> samples{};
    /// Of the node that started last. Samples from before that are 0, whatever the queue held.
    std::chrono::seconds uptime = std::chrono::hours(1);
};

/// Role::work unless the name has a word such as "dlq" or "error".
Role role_by_name(std::string const& name);

Backlog backlog_of(BacklogFacts const& facts);

} // namespace rmqha::flow
