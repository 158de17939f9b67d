#pragma once

#include "base/clock.hpp"
#include "base/told.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

/// What the management API and the Prometheus endpoint answer, without JSON. An absent, null or odd value is an empty
/// optional or string: brokers of different versions, and nodes just starting, leave out different things.
namespace rmqha::management {

struct Whoami {
    std::string name;
    std::vector<std::string> tags;

    bool has_tag(std::string_view tag) const { return std::find(tags.begin(), tags.end(), tag) != tags.end(); }
    bool is_administrator() const { return has_tag("administrator"); }
    /// Policies and parameters, in the vhosts in which it has a permission.
    bool is_policymaker() const { return has_tag("policymaker") || is_administrator(); }
    /// Nodes, links, and the connections of other users.
    bool may_monitor() const { return has_tag("monitoring") || is_administrator(); }
};

struct Listener {
    std::string node;
    std::string protocol; ///< "amqp", "amqp/ssl", "http", "clustering", ...
    std::uint16_t port = 0;
    std::string address{}; ///< "127.0.0.1", "::": all of the node's
};

struct Overview {
    std::string node; ///< Erlang name of the node that answered
    std::string version;
    std::string cluster_name; ///< "<node>@<host name>" of the asked node unless one was set
    std::vector<Listener> listeners;
    std::string erlang{}; ///< "27.3.4"
    std::string zone{};   ///< its node tag "zone", else "az" (RabbitMQ 4.0.4 and later); empty without
    bool has_fixed_operator_policies = false; ///< the API refuses to change them
};

/// One entry of /api/nodes: what the asked node says of this one.
struct Node {
    std::string name;
    bool running = false;
    base::Told<bool> being_drained; ///< not told before RabbitMQ 3.13
    base::Told<std::vector<std::string>> partitions;
    base::Told<std::uint64_t> memory_used;  ///< bytes
    base::Told<std::uint64_t> memory_limit; ///< bytes: the high watermark
    base::Told<bool> memory_alarm;          ///< up to 5 s old
    base::Told<std::uint64_t> disk_free;    ///< bytes
    base::Told<std::uint64_t> disk_limit;   ///< bytes
    base::Told<bool> disk_alarm;            ///< up to 5 s old
    base::Told<std::uint64_t> fds_used;
    base::Told<std::uint64_t> fds_total;
    base::Told<std::uint64_t> sockets_used;
    base::Told<std::uint64_t> sockets_total; ///< 0 from RabbitMQ 4.0 on: not counted any more
    base::Told<base::milliseconds> uptime;
};

/// What a node takes of memory, counted when it is asked.
struct NodeMemory {
    std::uint64_t total = 0;       ///< bytes: what its high watermark is compared with
    std::uint64_t connections = 0; ///< bytes: processes of its client connections and their channels
    base::Told<std::uint64_t> stream_coordinator{}; ///< bytes; 0: the node runs no member of it
};

/// Whether a node listens on a port, and if not, on which it does.
struct Listening {
    bool listening = true;
    std::vector<std::uint16_t> ports; ///< of all protocols; empty when it does listen
};

struct Alarm {
    std::string node;
    std::string resource; ///< "memory" or "disk space"
};

struct Vhost {
    std::string name;
    std::map<std::string, std::string> states; ///< by node name: "running", "stopped", "nodedown"
};

enum class PolicyKind { policy, operator_policy };

/// Keys with their values as compact JSON text: "max-length" -> "100", "overflow" -> "\"reject-publish\"".
using PolicyDefinition = std::map<std::string, std::string>;

struct Policy {
    std::string vhost;
    std::string name;
    base::Told<std::string> ha_mode; ///< "all", "exactly", "nodes"; up to RabbitMQ 3.13
    base::Told<int> copies;          ///< what ha-mode exactly or nodes, or target-group-size asks for
    PolicyKind kind = PolicyKind::policy;
    std::string pattern;
    std::string apply_to = "all";
    double priority = 0; ///< brokers take fractions and negative ones too
    PolicyDefinition definition;
};

/// A queue as policies see it, and what the broker says of those in force.
struct PolicyQueue {
    std::string vhost;
    std::string name;
    std::string type;           ///< "classic", "quorum", "stream"
    PolicyDefinition arguments; ///< those it was declared with: "x-max-length" -> "100"
    bool exclusive = false;     ///< lives no longer than one connection
    /// Names, empty for none; nothing when not told, as with a queue just declared.
    base::Told<std::string> policy;
    base::Told<std::string> operator_policy;
    base::Told<PolicyDefinition> effective; ///< what is in force of both together
    base::Told<bool> durable{};
};

struct Queue {
    std::string vhost;
    std::string name;
    std::string type;   ///< "classic", "quorum", "stream"
    std::string state;  ///< may lie, may be missing: never judge by it alone
    std::string leader; ///< where it lives: the broker's `leader`, else its `node`
    std::string policy;
    bool durable = true;
    bool auto_delete = false; ///< goes with its last consumer
    bool exclusive = false;
    std::vector<std::string> members; ///< of quorum queues and streams, running or not
    /// Of them, those that take part; nothing when not told, as of classic queues. Empty: none does.
    base::Told<std::vector<std::string>> online;
    base::Told<std::vector<std::string>> mirrors; ///< of mirrored classic queues
    std::vector<std::string> synchronised_mirrors;
    base::Told<std::uint64_t> synchronised_messages; ///< that went to its mirrors, while it synchronises them
    base::Told<int> group_size;                      ///< argument x-quorum-initial-group-size or x-initial-cluster-size
    base::Told<std::uint64_t> messages;              ///< ready, unacknowledged, and what a quorum queue holds back
    base::Told<std::uint64_t> messages_ready;
    base::Told<std::uint64_t> consumers;
    base::Told<std::uint64_t> messages_unacknowledged{};
    PolicyDefinition arguments{}; ///< those it was declared with, but for x-queue-type
};

/// Those that a quorum queue keeps until their target has confirmed them, and the limits that they count towards.
struct DeadLetters {
    std::uint64_t messages = 0;
    base::Told<std::uint64_t> bytes{};
    std::optional<std::uint64_t> max_length{}; ///< nothing: no limit
    std::optional<std::uint64_t> max_length_bytes{};
};

/// A member of a quorum queue, as it says itself.
struct RaftMember {
    std::string node;
    std::string state;                      ///< "leader", "follower", "candidate", "noproc", "timeout", ...
    std::string membership;                 ///< "voter", "promotable": not yet caught up; empty up to RabbitMQ 3.12
    base::Told<std::uint64_t> last_applied; ///< index in the log
    base::Told<std::uint64_t> commit_index; ///< the leader's is what the others shall reach
};

/// Messages and consumers of one queue, as the node that leads it counts them.
struct QueueDepth {
    std::uint64_t messages = 0; ///< see Queue
    std::uint64_t messages_ready = 0;
    base::Told<std::uint64_t> consumers;
    base::Told<std::uint64_t> messages_unacknowledged{};
};
using QueueDepths = std::map<std::pair<std::string, std::string>, QueueDepth>; ///< by vhost and name

/// How far a node's own member of a quorum queue is in the queue's log.
struct RaftIndexes {
    std::uint64_t applied = 0;   ///< the last entry this member has applied
    std::uint64_t committed = 0; ///< the last one it knows to be safe: the leader's is what the others shall reach
};
using RaftLogs = std::map<std::pair<std::string, std::string>, RaftIndexes>; ///< by vhost and name

/// A feature that the whole cluster has, or has not yet.
struct FeatureFlag {
    std::string name;
    std::string state;     ///< "enabled", "disabled", "unavailable", ...
    std::string stability; ///< "stable", "required", "experimental"
};

/// Messages that went through a node since it started, over all protocols.
struct MessageCounters {
    std::uint64_t published = 0;    ///< taken from publishers
    std::uint64_t delivered = 0;    ///< handed to consumers, or fetched
    std::uint64_t acknowledged = 0; ///< by consumers
    base::Told<std::uint64_t> dropped_at_limit{}; ///< by quorum queues without a dead-letter exchange
};

/// Of all clients together. Rates are per second: those of messages as management::Counter has them.
struct ClientTotals {
    base::Told<std::uint64_t> connections;
    base::Told<std::uint64_t> channels;
    base::Told<double> opened;      ///< new connections
    base::Told<double> delivered;   ///< messages, whether for the first time or again
    base::Told<double> redelivered; ///< of them, again
    base::Told<double> unroutable;  ///< messages returned to their publisher, or dropped
    bool has_rates = true;          ///< false: management.rates_mode is none, so no message is counted
    // In the last minute
    std::uint64_t published = 0;
    std::uint64_t acknowledged = 0;
    std::uint64_t auto_acknowledged = 0;
    std::uint64_t unsettled = 0; ///< at most: deliveries that were neither acknowledged nor are still held
    std::uint64_t unopened =
        0; ///< about: connections that ended before they were open, such as refused ones and probes
    std::uint64_t unopened_total = 0; ///< the same since the nodes started
};

/// What a node's Prometheus endpoint says of the node itself. Answers at once even while a peer hangs.
struct Metrics {
    std::string node;
    std::string version;
    std::string cluster_name;
    std::string cluster_id;             ///< the permanent one: equal on all nodes of a cluster
    std::vector<std::string> connected; ///< peers with an Erlang connection; one that hangs stays in for a minute
    base::Told<bool> memory_alarm;
    base::Told<bool> disk_alarm;
    base::Told<std::uint64_t> memory_used; ///< bytes
    base::Told<std::uint64_t> memory_limit;
    base::Told<std::uint64_t> disk_free; ///< bytes
    base::Told<std::uint64_t> disk_limit;
    base::Told<std::uint64_t> fds_used;
    base::Told<std::uint64_t> fds_total;
    base::Told<std::uint64_t> sockets_used; ///< up to RabbitMQ 3.x
    base::Told<std::uint64_t> sockets_total;
    base::Told<base::milliseconds> uptime;
    base::Told<std::uint64_t> connections;
    base::Told<std::uint64_t> queues;     ///< that live on this node, of all vhosts
    base::Told<std::uint64_t> processes;  ///< of Erlang
    base::Told<MessageCounters> counters; ///< not told before RabbitMQ 3.9
};

} // namespace rmqha::management
