#pragma once

#include "base/told.hpp"
#include "runner/runner.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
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

/// A binding of a queue. Its parts are Erlang terms in Base64, which keeps the types of their arguments.
struct Binding {
    std::string exchange; ///< plain text
    std::string exchange_definition;
    std::string key_and_arguments;

    bool operator<(Binding const& other) const
    {
        return std::tie(exchange, key_and_arguments) < std::tie(other.exchange, other.key_and_arguments);
    }
};

/// What CensusDepth::inventory adds for a queue or stream.
struct QueueDetails {
    std::string definition{};        ///< as in Binding; empty: it is exclusive or not durable, or was not asked
    std::vector<Binding> bindings{}; ///< sorted
    base::Told<std::uint64_t> messages{};
    std::uint64_t transient = 0; ///< messages that are not persistent
    bool has_consumers = false;
    bool is_temporary = false;  ///< it is auto-delete, or expires
    bool has_retention = false; ///< its messages have a TTL, or it is a stream with a limit
    std::size_t mirrors = 0;
    std::size_t wanted_mirrors = 0; ///< by its policy, on the nodes that run
};

using QueueKey = std::pair<std::string, std::string>; ///< vhost and name

/// Something that needs a majority of its members, or a classic queue with its one.
struct ReplicaGroup {
    /// service: any other Raft group of the broker or of a plugin, known only by its name
    enum class Kind { metadata, coordinator, quorum, stream, classic, service };
    Kind kind = Kind::quorum;
    std::string vhost{}; ///< of a queue or stream
    std::string name{};
    std::optional<std::size_t> declared_size{}; ///< by its arguments
    std::vector<Replica> members{}; ///< that of a classic queue is the leader if it answers, and stopped if it is dead
    QueueDetails details{};

    bool is_queue() const { return kind == Kind::quorum || kind == Kind::stream || kind == Kind::classic; }
    QueueKey key() const { return {vhost, name}; }
    bool has_leader() const;
    /// A classic queue whose node runs without its process.
    bool is_dead() const { return kind == Kind::classic && members.front().state == Replica::State::stopped; }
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
    std::vector<std::string> members{};               ///< of the cluster; not with CensusDepth::states
    std::map<std::string, std::string> down_vhosts{}; ///< the first that does not run, by node
    bool has_bindings = true;                         ///< false: they could not be listed
    bool has_delayed_exchanges = false;               ///< see topology/delayed.hpp; not with CensusDepth::states
    std::size_t plugin_queues = 0;                    ///< durable ones of a plugin's type, which are not in `groups`

    /// The first of that kind; null: there is none.
    ReplicaGroup const* find(ReplicaGroup::Kind kind) const;
    std::map<QueueKey, ReplicaGroup const*> queues() const;
    /// The mirrored queues none of whose mirrors can take over.
    std::set<QueueKey> without_synced_mirror() const;

    template <typename Test>
    std::vector<ReplicaGroup const*> where(Test test) const
    {
        std::vector<ReplicaGroup const*> found;
        for (auto const& group : groups) {
            if (test(group)) {
                found.push_back(&group);
            }
        }
        return found;
    }
};

/// `stream "s" in vhost "/"`, "the metadata store". Pure.
std::string label_of(ReplicaGroup const& group);
/// `the stream coordinator, queue "a" in vhost "/" and 3 more`. Pure.
std::string labels_of(std::vector<ReplicaGroup const*> const& groups);

enum class CensusDepth {
    states,
    inventory, ///< also durable classic queues, and QueueDetails: a call for each queue
    positions, ///< also all other classic queues, and the position and messages of each member: a call for each
};

/// The command that asks `nodes`, all from the node that it is run for. Without any, it asks those that run. Pure.
std::vector<std::string> census_command(std::vector<std::string> const& nodes, CensusDepth depth);

/// Reads what that command printed. Throws Error(unavailable) for anything else. Pure.
Census parse_census(std::string_view output);

/// Runs it for the first of `nodes`. Throws Error, and Interrupted.
Census take_census(runner::Runner& runner, std::vector<std::string> const& nodes, CensusDepth depth,
                   base::TimePoint deadline, base::Stop const& stop);
/// The same with CensusDepth::inventory, of the nodes that `node` sees running.
Census take_inventory(runner::Runner& runner, std::string const& node, base::TimePoint deadline,
                      base::Stop const& stop);

/// The command that prints the names of the classic and quorum queues in a node's data directory. Pure.
std::vector<std::string> stored_queues_command(std::string const& directory);
/// Reads what that printed. Temporary queues and deleted ones may be among them. Pure.
std::vector<ReplicaGroup> parse_stored_queues(std::string_view output, std::string const& node);

} // namespace rmqha::recover
