#pragma once

#include "logs/event.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace rmqha::logs {

/// One row: an event, or like ones that followed each other closely.
struct Episode {
    Time first;
    Time last;
    std::uint64_t times = 1;
    Kind kind = Kind::start;
    std::size_t node = 0;       ///< whose log tells it, by number
    std::string subject;        ///< of kinds that have a row for each: which; else empty
    std::string detail;         ///< of the first
    std::optional<Time> before; ///< of the first: of the message before it in the log
    /// Of kinds that have not: which, in the order of their coming, each once; no more than k_most_objects.
    std::vector<std::string> objects;
    bool more_objects = false; ///< there were others

    /// The subject or, when rows of several had to be made one, those.
    std::vector<std::string> subjects() const;
};

inline constexpr std::size_t k_most_objects = 20;

/// Makes rows of events, and no more than a few thousand however many come: when there are too many, what follows each
/// other less closely is told as one too, and in the end whatever is of one kind and node. Not thread-safe.
class Timeline {
public:
    static constexpr std::size_t k_most_episodes = 5000;

    void add(Event const& event);

    /// By their beginning.
    std::vector<Episode> episodes() const;
    /// Like events with no more between them are one episode.
    std::chrono::seconds gap() const noexcept { return m_gap; }

private:
    using Key = std::tuple<Kind, std::size_t, std::string>;

    void put(Episode episode);
    void make_room();

    std::vector<Episode> m_episodes;
    std::map<Key, std::size_t> m_latest; ///< where the last one of its kind is
    std::chrono::seconds m_gap = std::chrono::minutes(1);
    bool m_by_subject = true;
};

} // namespace rmqha::logs
