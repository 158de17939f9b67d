#pragma once

#include "topology/message_count.hpp"
#include "topology/model.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace rmqha::session {
class Amqp;
class Session;
} // namespace rmqha::session

namespace rmqha::transfer {

/// What is known about a queue before messages are taken from it or sent to it.
struct QueueFacts {
    topology::Queue queue; ///< without `behavior` only its name is known, and its type unless that is empty
    std::string vhost{};
    std::string version{}; ///< of the broker
    std::uint64_t ready = 0;
    std::uint32_t consumers = 0;
    std::optional<topology::QueueBehavior> behavior{}; ///< nothing: the management API did not tell
    std::string why_unknown{};
    bool delays_retries = false; ///< messages that are given back may wait before they are ready again
    /// The longest that a message waits after a basic.nack, with which rmqha gives messages back; 0: not at all.
    base::milliseconds return_delay{0};

    topology::Object object() const { return {topology::Kind::queue, queue.name}; }
    bool is_stream() const { return queue.type == "stream"; }
};

/// Asks over AMQP, and the management API if the user may. Takes no message. Throws Error(no) when there is no such
/// queue.
QueueFacts inspect_queue(session::Session& session, session::Amqp& amqp, std::string const& name);
/// The same, and finds the type without the management API, too: for a queue that is about to be read.
QueueFacts inspect_for_reading(session::Session& session, session::Amqp& amqp, std::string const& name);

/// Whether this request of a Move has the same answer for many queues of a vhost, so that their moves may share it.
bool is_shared_request(std::string_view url);

// What follows needs the management API, and does without an answer.

/// Bytes of the ready messages. Waits until the statistics count at least as many as `facts`, unless consumers take
/// them.
std::optional<std::uint64_t> ready_bytes(session::Session& session, QueueFacts const& facts);
/// The same as the statistics have it now, which may be 5 s behind; 0 before they have any.
std::uint64_t last_ready_bytes(session::Session& session, QueueFacts const& facts);
/// Of a stream, once the statistics count at least so many messages; 0 if they do not say.
std::uint64_t segments_of(session::Session& session, QueueFacts const& facts, std::uint64_t messages);
/// For the messages that no reader gets. Only a classic queue reports them as they are at this moment.
topology::QueueCount last_count(session::Session& session, QueueFacts const& facts);
/// Account::held, from last_count(). `may_wait`: for the next tick of a quorum queue whose consumers seem to hold
/// nothing.
std::optional<std::uint64_t> held_by_others(session::Session& session, QueueFacts const& facts,
                                            topology::QueueCount const& last, bool may_wait);
/// While a queue is migrated in place, some of its messages are in its spare queue: says so, as an incomplete result.
void warn_of_spare(session::Session& session, QueueFacts const& facts);
/// Of the session's vhost; null when it is not known.
std::unique_ptr<topology::Model const> vhost_model(session::Session& session);
/// Empty without an answer.
std::vector<topology::Binding> bindings_into(session::Session& session, std::string const& queue);
/// One exchange, and the bindings from it.
std::optional<topology::Topology> exchange_with_bindings(session::Session& session, std::string const& exchange);
/// The pattern of the routing keys that the user may publish to a topic exchange. Only an administrator is told.
std::optional<std::string> writable_topics(session::Session& session, std::string const& exchange);
/// Connections of the session's vhost that use AMQP 1.0 or, with `streams`, the stream protocol.
base::Told<std::size_t> amqp10_connections(session::Session& session, bool streams = false);
/// What the broker calls the user, who may have logged in with a token; empty when it does not say.
std::string login_name(session::Session& session);
/// Whether the user is known to have this tag.
bool has_tag(session::Session& session, std::string const& tag);

} // namespace rmqha::transfer
