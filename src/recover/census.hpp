#pragma once

#include "base/told.hpp"
#include "runner/runner.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace rmqha::recover {

/// One member of a replica group.
struct Replica {
    enum class State {
        unknown,  ///< its node was not asked, or did not answer
        stopped,  ///< its node runs without it
        electing, ///< it runs, and has no leader
        syncing,  ///< it is still copying the leader's data
        follower,
        leader,
    };
    std::string node;
    State state = State::unknown;
    /// Term and index of its last log entry; of a stream, epoch and offset. The greater has the more recent data.
    base::Told<std::pair<std::uint64_t, std::uint64_t>> position{};
    base::Told<std::uint64_t> messages{};
    std::uint64_t pending = 0; ///< log entries that `messages` does not count yet, as after a crash
    bool is_lost = false;      ///< its node has no data of it, and so cannot start it
};

/// Something that needs a majority of its members, or a classic queue with its one.
struct ReplicaGroup {
    enum class Kind { metadata, coordinator, quorum, stream, classic };
    Kind kind = Kind::quorum;
    std::string vhost{}; ///< of a queue or stream
    std::string name{};
    std::optional<std::size_t> declared_size{}; ///< by its arguments
    std::vector<Replica> members{};

    bool is_queue() const { return kind != Kind::metadata && kind != Kind::coordinator; }
    /// Null: it has no member there.
    Replica const* on(std::string const& node) const;
};

/// A classic queue of RabbitMQ 3 with a mirror that lacks some of its messages.
struct UnsyncedQueue {
    static constexpr std::uint64_t k_most_messages = 10'000;
    static constexpr std::uint64_t k_most_bytes = 100ULL << 20;

    std::string vhost;
    std::string name;
    base::Told<std::uint64_t> messages{}; ///< unknown while it synchronises
    std::uint64_t bytes = 0;              ///< of those messages
    bool has_synced_mirror = false;

    /// A queue accepts no messages while it synchronises, so for a longer one the operator chooses the time.
    bool is_short() const { return messages && *messages <= k_most_messages && bytes <= k_most_bytes; }
};

/// Where a cluster keeps its replicas, and how they are doing, according to the nodes themselves. The management API
/// does not report this for the stream coordinator or the metadata store, and lags behind for streams.
struct Census {
    /// The metadata store is among them only if it is Khepri, and the coordinator only if it runs on some node.
    std::vector<ReplicaGroup> groups;
    bool has_queues = true;                       ///< false: the node that was asked is still booting, and lists none
    bool can_force = true;                        ///< this RabbitMQ can make a minority of a group its only members
    std::vector<std::string> missing_functions{}; ///< of those that a rescue calls, as "module:function"
    std::vector<UnsyncedQueue> unsynced{};

    /// The first of that kind; null: there is none.
    ReplicaGroup const* find(ReplicaGroup::Kind kind) const;
};

/// `stream "s" in vhost "/"`, "the metadata store". Pure.
std::string label_of(ReplicaGroup const& group);

enum class CensusDepth {
    states,
    homes,     ///< also durable classic queues
    positions, ///< all classic queues, and the position and messages of each member: a call for each
    contents,  ///< durable queues only, with the messages of classic ones too
};

/// The command that asks `nodes`, all from the node that it is run for. Pure.
std::vector<std::string> census_command(std::vector<std::string> const& nodes, CensusDepth depth);

/// Reads what that command printed. Throws Error(unavailable) for anything else. Pure.
Census parse_census(std::string_view output);

/// Runs it for the first of `nodes`. Throws Error, and Interrupted.
Census take_census(runner::Runner& runner, std::vector<std::string> const& nodes, CensusDepth depth,
                   base::TimePoint deadline, base::Stop const& stop);

} // namespace rmqha::recover
