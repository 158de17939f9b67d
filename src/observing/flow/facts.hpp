#pragma once

#include "flow/backlog.hpp"
#include "flow/samples.hpp"
#include "management/clients.hpp"
#include "management/counter.hpp"
#include "management/types.hpp"
#include "topology/behavior.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// Whether messages move: consumers, limits, routing, shovels and federation links.
namespace rmqha::flow {

using Time = std::chrono::system_clock::time_point;
using QueueKey = std::pair<std::string, std::string>; ///< vhost and name
using management::Counter;

/// The message_stats of a queue or a channel.
struct Traffic {
    Counter published{};
    Counter delivered{}; ///< to consumers that must acknowledge, redeliveries included
    Counter auto_acknowledged{};
    Counter redelivered{};
    Counter acknowledged{}; ///< without rejected messages, which the broker does not count
    Counter unroutable{};   ///< dropped without a word to the publisher; channels only
    Counter polled{};       ///< by basic.get; these are also among the delivered or auto-acknowledged
    Counter returned{};     ///< unroutable, and sent back to the publisher; channels only

    Counter consumed() const { return acknowledged + auto_acknowledged; }
};

struct Consumer {
    QueueKey queue{};
    std::string channel{}; ///< empty for protocols without channels
    std::string connection{};
    std::uint64_t prefetch = 0; ///< 0: no limit
    bool acknowledges = true;
    bool active = true;              ///< false: waits behind a single active consumer
    bool may_hold_scheduled = false; ///< see topology::Application::holds_scheduled_work
};

struct Channel {
    std::string name{};
    std::string connection{};
    std::string vhost{};
    std::uint64_t consumers = 0;
    base::Told<std::uint64_t> unacknowledged{}; ///< of all its queues together
    Traffic traffic{};
    std::uint64_t uncommitted = 0; ///< messages published in its open transaction
};

using Connection = management::ClientConnection;

/// Where the dead letters of a queue go. Empty unless it may have lost messages.
struct DeadLetterRoute {
    std::set<std::string> targets{};
    std::string dead_end{};       ///< where they, or some of them, can be lost: see policy::DeadEnd::target
    std::string bounded{};        ///< one of the targets that has a length limit, and no dead-letter exchange
    bool reaches_nothing = false; ///< all of them are
    Samples samples{};            ///< of the targets and of theirs, summed up; empty if they are not comparable
};

struct Queue {
    QueueKey key{};
    std::string type = "classic";
    topology::QueueBehavior behavior{};
    bool chose_to_drop = false; ///< its own arguments set the length limit, or drop-head was asked for
    std::uint64_t ready = 0;
    std::uint64_t unacknowledged = 0;
    bool has_consumers = false;  ///< also known without statistics
    base::Told<double> growth{}; ///< messages per second, below 0 while it shrinks
    std::uint64_t shrunk = 0;    ///< messages by which it got shorter within the last minute
    base::Told<std::uint64_t> ready_bytes{};
    base::Told<Time> head_timestamp{}; ///< set by the publisher; classic queues only
    Traffic traffic{};
    std::vector<Consumer> consumers{};
    bool is_counted = true;         ///< false before its first statistics, and while it is down
    std::uint64_t delayed = 0;      ///< for a retry, or until their delivery time
    bool is_scheduled = false;      ///< only the latter: the queue delays no retries
    base::Told<Time> next_due{};    ///< of the delayed
    std::uint64_t dead_letters = 0; ///< that their target has not confirmed
    bool needs_balance = false;     ///< then its samples reach further back
    bool serves_nobody = false;     ///< by its own count, whichever consumers are still listed
    Samples samples{};
    base::Told<std::uint64_t> current_messages{}; ///< this and the next: asked of the queue itself, after the samples
    base::Told<std::uint64_t> current_unacknowledged{};
    DeadLetterRoute dead_letter_route{};

    /// The broker counts deliveries and acknowledgements only of AMQP 0-9-1 channels.
    bool counts_consumers() const
    {
        return std::ranges::none_of(consumers, [](Consumer const& one) { return one.channel.empty(); });
    }
    std::uint64_t retries() const { return is_scheduled ? 0 : delayed; }
    std::uint64_t length() const { return ready + unacknowledged + delayed + dead_letters; }
};

struct Exchange {
    std::string vhost{};
    topology::Exchange definition{};
    Counter received{};
    Counter routed{};
};

/// A consumer over the stream protocol.
struct StreamConsumer {
    QueueKey stream{};
    std::string connection{};
    std::uint64_t subscription = 0;
    std::uint64_t consumed = 0;
    std::uint64_t lag = 0; ///< messages
    base::Told<std::uint64_t> credits{};
    bool active = true;
};

/// A shovel, or the federation link of one exchange or queue to one upstream.
struct Link {
    enum class Kind { shovel, federation };
    enum class State { running, blocked, down, missing };

    Kind kind = Kind::shovel;
    std::string vhost{}; ///< empty for a static shovel
    std::string name{};  ///< of the shovel, or of the upstream
    State state = State::running;
    std::string status{};                        ///< as the broker words it: "terminated", "starting", "error"
    std::string error{};                         ///< without passwords
    std::optional<QueueKey> source{};            ///< the queue of this cluster that a shovel empties
    std::optional<QueueKey> target{};            ///< the queue of this cluster that it feeds
    std::optional<topology::Object> federated{}; ///< federation only
    std::string id{};                            ///< federation only: with `node`, it names the link in the API
    std::string node{};
    std::string since{}; ///< when its state was last reported, to the second and by the broker's clock
};

/// What a queue or stream keeps on disk, as far as the API shows it.
struct DiskUse {
    QueueKey queue{};
    std::string type{};
    std::uint64_t messages = 0;
    base::Told<std::uint64_t> bytes{};       ///< of the bodies of its messages
    base::Told<std::uint64_t> segments{};    ///< of a stream
    base::Told<std::uint64_t> log_entries{}; ///< of a quorum queue, since its last snapshot
    std::string node{};                      ///< one that is short of disk space, and has a replica
};

/// Why messages wait in a queue without consumers.
struct Wait {
    bool is_polled = false;        ///< a worker takes them with basic.get
    bool may_delay = false;        ///< nobody reads it, and it dead-letters messages that have a TTL of their own
    bool delays = false;           ///< it is known to be used for that
    bool is_worked = false;        ///< most of its messages were consumed, so that its TTL is no delay
    std::string dead_letters_of{}; ///< a queue with consumers that dead-letters into it
    std::string dead_end{};        ///< of a delay queue: see policy::DeadEnd::target
    bool expires_too_soon = false; ///< see the function of that name
};

/// max-connections, max-channels or max-queues.
struct UsageLimit {
    bool is_of_user = false; ///< else of a vhost
    std::string owner{};
    std::string key{};
    std::uint64_t most = 0;
    std::uint64_t used = 0; ///< at least
};

/// What one collection saw. Only the queues that need a closer look are in it, with their channels.
struct Facts {
    Time time{};
    bool has_statistics = true; ///< without them, traffic and consumers are not known
    std::map<QueueKey, Queue> queues{};
    std::set<QueueKey> unexamined{}; ///< they needed a closer look, and did not get it this time
    std::map<std::string, Channel> channels{};
    std::map<std::string, Connection> connections{};
    std::vector<Exchange> exchanges{};
    std::vector<StreamConsumer> stream_consumers{};
    std::vector<Link> links{};
    bool has_shovel_definitions = false;            ///< else a shovel without a status is not among the links
    std::map<QueueKey, std::uint64_t> unconsumed{}; ///< ready messages of the queues that have no consumer
    std::map<QueueKey, Wait> waits{};               ///< of these
    std::map<QueueKey, Backlog> backlogs{};         ///< of these, and of the queues above their queue_backlog_max
    std::vector<DiskUse> disk_use{};
    std::vector<Connection> blocked{}; ///< by an alarm
    /// By node: messages that quorum queues without a dead-letter exchange dropped at their delivery limit.
    std::map<std::string, std::uint64_t> dropped{};
    bool has_quorum_queues = true;                        ///< else nobody asks for that
    std::map<std::string, std::uint64_t> failed_logins{}; ///< by node, since its start
    bool are_logins_failing = false;                      ///< see examine_logins()
    std::vector<UsageLimit> usage_limits{};
    bool is_all_routed = false;             ///< the cluster counts no unroutable messages at the moment
    bool counts_replies_as_dropped = false; ///< those of direct reply-to
    /// How far back the counters of all nodes reach. Each node counts for its own clients, and forgets at a restart.
    std::chrono::seconds counted_for = std::chrono::hours(1);

    Wait wait_of(QueueKey const& queue) const { return waits.contains(queue) ? waits.at(queue) : Wait{}; }
};

} // namespace rmqha::flow
