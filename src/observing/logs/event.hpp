#pragma once

#include "logs/stamp.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace rmqha::logs {

/// What a node can tell of in its log. The names, with "-" for "_", are what JSON calls them.
enum class Kind {
    // other nodes
    node_up,            ///< connection to another node made
    node_down,          ///< and lost
    node_silent,        ///< another node gave no sign for net_ticktime
    rabbit_up,          ///< RabbitMQ on another node runs
    rabbit_down,        ///< and no longer does
    partition,          ///< the metadata went on on both sides of a lost connection
    partition_at_start, ///< found when a node started
    partial_partition,  ///< another node sees one that this one has lost
    link_cut,           ///< Erlang dropped a connection so that partitions do not overlap
    minority_pause,     ///< without a majority (or its preferred nodes) the node stops serving
    heal_decision,      ///< autoheal chose who restarts
    heal_restart,       ///< this node was chosen
    heal_end,
    heal_abort,
    cookie_refused, ///< another node came with a wrong Erlang cookie
    tool_refused,   ///< a command-line tool did
    node_removed,   ///< somebody took a node out of the cluster
    node_reset,     ///< somebody emptied this node
    node_drained,   ///< put into maintenance
    node_revived,
    link_busy, ///< more for another node than the connection takes
    // this node's life
    identity,   ///< tells its own name; no row of a timeline
    boot,       ///< its process has begun to log; no row of a timeline, see Lives
    raft_start, ///< a step of its boot, before it waits for Khepri; no row of a timeline
    start,
    downgraded, ///< it starts an older series than the one that it last served with
    ready,
    stop_asked,
    stopped,
    died,   ///< it starts without having stopped: killed, crashed, lost power
    killed, ///< its service manager or kernel says that its process was
    boot_failed,
    boot_unfinished,   ///< it has started RabbitMQ, and does not serve a minute later
    cookie_exposed,    ///< others may read its Erlang cookie, so Erlang does not start
    flag_missing,      ///< a feature flag that this release requires was not enabled before the upgrade
    plugin_skipped,    ///< it starts without a plugin that is enabled
    setting_refused,   ///< its rabbitmq.conf has a key that this release does not know, or a wrong value
    no_default_user,   ///< it may have begun without data, and has created no user
    database_new,      ///< it begins without any data
    renamed,           ///< it calls itself otherwise than before
    cluster_disagrees, ///< it thinks it is a member, the others do not
    peers_awaited,     ///< a wait for other nodes' tables was in vain
    peers_timeout,     ///< and it gives up
    port_taken,
    name_taken,   ///< a node of this name runs on the host
    name_unknown, ///< the host's name cannot be looked up, or epmd does not answer
    database_corrupt,
    messages_dropped, ///< lost with an unclean stop
    // resources
    memory_alarm,
    memory_cleared,
    memory_used, ///< the figures behind the alarm
    disk_alarm,
    disk_cleared,
    disk_free,
    disk_full, ///< a write failed
    files_alarm,
    files_cleared,
    files_out,   ///< no file descriptor was left
    files_short, ///< it has more queues to recover than file descriptors
    // queues
    queue_elected,       ///< a quorum queue has a new leader
    coordinator_elected, ///< the coordinator of streams has
    store_elected,       ///< the metadata store (Khepri) has
    store_stuck,         ///< an operation on the metadata store (Khepri) got no answer: it has no majority
    mirror_promoted,
    mirrors_stopped, ///< no synchronised mirror, so the queue stops
    queue_unreachable,
    consumer_timeout, ///< a consumer held a message for longer than consumer_timeout
    // clients
    client_vanished, ///< closed TCP without closing AMQP
    heartbeat_missed,
    send_timeout, ///< the client has not read from its socket for send_timeout, 30 s by default
    handshake_timeout,
    login_refused,
    negotiation_refused, ///< its frame_max, channel_max or heartbeat is outside the node's limits
    client_refused,      ///< any other channel, connection or TLS error; the detail is the reason
    other_error,         ///< no pattern knows it; no row of a timeline, see Repeats
    count_               ///< how many there are
};

enum class Severity { info, warning, critical };
std::string_view to_string(Severity severity); ///< "info", "warning", "critical"

/// What an event is about, which decides how like ones are counted.
enum class About {
    nothing,
    node,   ///< one row for each
    object, ///< of these a few are named as examples: queues, clients, tools
};

struct KindTraits {
    std::string_view code; ///< "node-down"
    Severity severity = Severity::info;
    About about = About::nothing;
};
KindTraits const& traits_of(Kind kind);

/// One thing that happened, as one log tells it.
struct Event {
    Time time;
    Time until; ///< when it was over, of those that last (died); else the same
    Kind kind = Kind::start;
    std::size_t node = 0;       ///< whose log it is, by number
    std::string subject;        ///< the node, queue, client ... it is about; may be empty
    std::string detail;         ///< "net_tick_timeout", "3.10.8"; may be empty
    std::optional<Time> before; ///< of the message before this one in the log
    std::string user{};         ///< this and the next three: of a client, as far as they are known
    std::string host{};
    std::string vhost{};
    std::string connection{}; ///< the name that the client has given it
    bool is_of_output = false; ///< see LogInput::is_output
};

/// Whether a node has a new database with which it has not served yet, after an event of this kind.
inline bool is_empty_after(Kind kind, bool was_empty)
{
    return kind == Kind::database_new || (was_empty && kind != Kind::ready);
}

/// What happened in words, of one or several: "lost rabbit@b: net_tick_timeout". `subject` may list several.
std::string text_of(Kind kind, std::string const& subject, std::string const& detail);

} // namespace rmqha::logs
