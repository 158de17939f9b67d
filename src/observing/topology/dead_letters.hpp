#pragma once

#include "policy/targets.hpp"
#include "topology/model.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

// Where the messages that wait in a queue will go when they expire, are rejected or exceed a limit, and which will
// still arrive in it that way. All of it is pure.
namespace rmqha::topology {

/// Whether all its messages expire into another exchange, so that it needs no consumer.
bool is_delay_queue(QueueBehavior const& behavior);

/// Whether it is a delay queue that, without use, is deleted before its newest message has expired.
bool expires_too_soon(QueueBehavior const& behavior);

/// Whether its arguments make it a delay queue that only lives while clients keep declaring it.
bool is_expiring_delay_queue(Queue const& queue);

/// The queues that get a dead letter which has arrived with this key; nothing: with any key.
std::set<std::string> dead_letter_queues(Model const& model, QueueBehavior const& queue,
                                         std::optional<std::string> const& key);

/// Whether there are such queues for some key.
bool may_keep_dead_letters(Model const& model, QueueBehavior const& queue);

/// The dead letters of a queue as they enter its dead-letter exchange, one for each key that they can have.
std::vector<Message> dead_letters_of(Model const& model, Queue const& queue);

/// The queues that these can reach.
std::set<std::string> dead_letter_queues(Model const& model, Queue const& queue);

/// Nothing unless the queue has a dead-letter exchange, and it is certain that its dead letters reach no queue: all of
/// them, or those with one of the keys that the queue is bound with.
std::optional<policy::DeadEnd> dead_end_of(Model const& model, Queue const& queue);

/// Whether a dead letter reaches a queue, whichever way its message has come.
bool routes_every_dead_letter(Model const& model, Queue const& queue);

/// The dead end of all messages that expire in it, and go on through delay queues alone.
std::optional<policy::DeadEnd> last_dead_end_of(Model const& model, Queue const& queue);

/// The first of `wanted` that a message with this key reaches as it expires in `queue`, and in the delay queues after
/// that one.
std::optional<std::string> first_reached(Model const& model, QueueBehavior const& queue, std::string const& key,
                                         std::set<std::string> const& wanted);

/// Whether its dead letters come back from a queue that dead-letters them in turn.
bool has_retry_loop(Model const& model, Queue const& queue);

/// The other direction: whose dead letters reach a queue. Built in nearly linear time; `model` must outlive it.
class DeadLetterSources {
public:
    explicit DeadLetterSources(Model const& model);

    /// The queues that dead-letter into this one.
    std::set<std::string> of(std::string const& queue) const;
    /// Those of them that do so through the default exchange. Without a name: those whose keys could name any queue.
    std::set<std::string> by_name(std::string const& queue) const;
    /// The other queues whose dead letters reach one of these, also by way of delay queues.
    std::set<std::string> before(std::set<std::string> const& queues) const;

private:
    using Way = std::pair<std::string, std::optional<std::string>>; ///< exchange and key

    Model const& m_model;
    std::map<Way, std::set<std::string>> m_users;  ///< many queues share one
    std::multimap<std::string, Way const*> m_ways; ///< by the queues that they reach
};

} // namespace rmqha::topology
