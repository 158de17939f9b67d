#pragma once

#include "logs/event.hpp"

#include <optional>
#include <set>
#include <string_view>

namespace rmqha::recover {

/// What a node's log tells of the last time it was started.
struct Life {
    enum class State {
        unknown, ///< the log does not go back to its beginning, and says nothing else of it
        boots,
        serves,
        stopped, ///< in order, or only RabbitMQ within its Erlang node
        failed,  ///< to boot
    };
    /// With Khepri: a join has emptied the node, and it has not served since, however often it was started.
    enum class Join { none, begun, failed };
    std::optional<logs::Time> booted; ///< when it began, by the node's clock
    State state = State::unknown;
    std::optional<logs::Event> trouble; ///< what kept it from serving, the likeliest root
    bool awaits = false;                ///< it boots, and waits for other nodes longer than any start takes
    std::optional<logs::Event> refused; ///< another node that came with another Erlang cookie
    Join join = Join::none;
    std::optional<logs::Event> earlier_trouble = {}; ///< what kept it from serving the time before
    bool began_empty = false;                        ///< see logs::is_empty_after()
    std::string version{};                           ///< of RabbitMQ, at its last start
    std::string served_version{};                    ///< when it last served
    bool was_denied = false;                         ///< access to a file, since it booted
    bool has_schema_conflict = false;                ///< Mnesia could not merge its schema with a peer's
    bool awaits_projections = false;                 ///< of Khepri, for longer than any boot takes
    std::size_t lines = 0;                           ///< different ones, since it booted; counted until it serves
    std::optional<logs::Time> served{};              ///< when it last began to
    bool met_read_only = false;                      ///< a file system, since it booted

    /// Vhost and name of the classic queues of which its last boot has deleted a damaged file.
    std::set<std::pair<std::string, std::string>> damaged_queues{};

    /// Its last boot has not come to an end, or has failed.
    bool has_booted_in_vain() const { return booted && served < booted; }
    /// It was last started with a release series with which it has never served.
    bool is_half_upgraded() const;
};

/// `log` may begin anywhere. Pure.
Life life_of(std::string_view log);

} // namespace rmqha::recover
