#pragma once

#include "logs/event.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::logs {

/// Follows whether nodes run, to see what they do not say: that one died, as it begins to log again without having
/// said that it stops; that one has another name than before; and that one waited for others when it booted (RabbitMQ
/// 4.2 and 4.3 say nothing of it), as a minute later or more it had not got on. Not thread-safe.
class Lives {
public:
    /// Of the events of all nodes, in order. What it makes of this one: died, from the node's last message until it
    /// began to log again; peers_awaited, from its boot until now; or renamed.
    std::optional<Event> see(Event const& event);
    /// At the end, when `last` is the time of the last message of all logs: peers_awaited or boot_unfinished for nodes that
    /// still boot.
    /// A node that waits for Khepri logs nothing, so when its log ends there, the time up to `now` counts too.
    std::vector<Event> end(Time last, std::optional<Time> now = std::nullopt) const;
    /// At the end: the node has opened a log that is not among those that were read; these have its output alone.
    bool logs_elsewhere(std::size_t node) const;
    /// The node's latest boot began with an empty database, or its log shows nothing before that boot.
    bool may_be_new(std::size_t node) const;

private:
    enum class State { unknown, boots, runs, stopped };
    struct Life {
        State state = State::unknown;
        Time booted;
        bool early = false;           ///< it boots, and has not been seen to open its log
        bool raft_started = false;    ///< in this boot
        std::optional<Time> starting; ///< since when it starts RabbitMQ, unless it has said what became of that
        bool is_empty = false;        ///< its database was, in this boot
        bool logged = false;          ///< it said more since: its log was rotated after that
        bool unended = false;         ///< it had not stopped before that
        std::optional<Time> farewell; ///< its last message before that
        std::string name;             ///< as it calls itself
        Time latest;                  ///< event
    };

    static std::optional<Event> boot(Life& life, Event const& event);
    static std::optional<Event> death(Life& life, Event const& event);

    std::map<std::size_t, Life> m_nodes;
    bool m_starts_told = false; ///< the logs have what nodes say when they got on
};

} // namespace rmqha::logs
