#pragma once

#include "base/advice.hpp"
#include "flow/codes.hpp"
#include "flow/facts.hpp"
#include "flow/history.hpp"
#include "flow/thresholds.hpp"

namespace rmqha::flow {

/// One place where messages stop, or are lost.
struct Problem {
    std::string code;
    bool critical = false;
    std::optional<QueueKey> queue{};
    std::string subject{}; ///< what it is about, if that is no queue
    std::string evidence{};
    base::Advice remedy{};
    std::string cause{};                    ///< equal for problems with one cause; empty: its own
    std::vector<std::string> connections{}; ///< that it names
    std::vector<std::string> symptoms{};    ///< codes of the findings about its queue that it explains
    std::string brief{};                    ///< what it adds to a finding that explains it; empty: nothing
    std::string vhost{};                    ///< of a subject
};

/// A plain fact: something that may be a loss, or may be intended.
struct Note {
    std::optional<QueueKey> queue{};
    std::string subject{}; ///< what it is about, if that is no queue
    std::string text{};
    std::string vhost{}; ///< of a subject
};

/// What the rules work on; it must outlive them. `history` includes this collection.
struct Evidence {
    Facts const& facts;
    History const& history;
    Thresholds const& thresholds;

    Limits limits_of(QueueKey const& queue) const { return thresholds.of(queue.first, queue.second); }
};

/// All problems, causes before their symptoms. Pure.
std::vector<Problem> diagnose(Evidence const& evidence);

/// Expiry, overflow, rejections and returns that none of `problems` is about. Pure.
std::vector<Note> notes_of(Evidence const& evidence, std::vector<Problem> const& problems);

// The rules. Each appends.

/// Shovels and federation links that are down, missing or blocked.
void add_link_problems(Evidence const& evidence, std::vector<Problem>& out);

/// Poison messages, stuck consumers and the links that are such, and stream consumers that fall behind.
void add_consumer_problems(Evidence const& evidence, std::vector<Problem>& out);

/// Full queues, old messages, and messages dropped at a delivery limit or on leaving a delay queue.
void add_limit_problems(Evidence const& evidence, std::vector<Problem>& out);

/// Publishers whose messages reach no queue.
void add_routing_problems(Evidence const& evidence, std::vector<Problem>& out);

/// The queues and streams that take most of a disk that is running out.
void add_disk_problems(Evidence const& evidence, std::vector<Problem>& out);

/// A rising count of failed logins.
void add_login_problems(Evidence const& evidence, std::vector<Problem>& out);

/// Vhosts and users that have used up a limit.
void add_usage_problems(Evidence const& evidence, std::vector<Problem>& out);

/// What the balance of a queue shows, unless `out` says so already: lost dead letters, drops at a delivery limit, and
/// refused publishes.
void add_balance_problems(Evidence const& evidence, std::vector<Problem>& out);
/// Consumers that fail, and the messages that the delivery limit then drops, are one fault.
void merge_failures_into_drops(std::vector<Problem>& problems);

/// Deliveries that keep ending without an acknowledgement.
std::optional<Problem> failing_consumers(Queue const& queue, Evidence const& evidence);

/// Whether what the channel seems to drop may be the replies of an RPC server.
bool may_send_replies(Channel const& channel, Evidence const& evidence);
/// Whether its unroutable messages may be waiting in a delayed exchange.
bool may_delay_messages(Channel const& channel, Evidence const& evidence);

/// Whether what its consumers hold may only be waiting for its time, as Celery's ETA tasks do.
bool may_hold_scheduled(Queue const& queue);

/// From RabbitMQ 4.3 on, a quorum queue cancels a consumer that has timed out. The broker logs nothing, and goes on
/// listing it; its channel still holds what the queue has taken back.
bool has_timed_out(Consumer const& consumer, Queue const& queue, Facts const& facts);

/// The limit that the queue has reached, such as "max-length 50"; empty if it has reached none.
std::string reached_limit(Queue const& queue);

/// The connections of its consumers that hold messages, and have acknowledged none within the sampled time.
std::vector<std::string> idle_holders(Queue const& queue, Facts const& facts);

} // namespace rmqha::flow
