#pragma once

#include "session/amqp.hpp"

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

namespace rmqha::topology {
class Model;
}

namespace rmqha::transfer {

/// Whether this is the name of a relay: see Router.
bool is_relay(std::string_view exchange);

/// Finds a way into one queue that keeps a message's routing key.
///
/// The best is a relay: an auto-delete fanout exchange that is bound to this queue alone. Its name follows from source
/// and target, so a run that was killed leaves nothing that the next does not reuse and remove. A user who may not
/// declare one publishes to the default exchange with the queue in the header BCC, unless the key is the name of
/// another queue, which would get a copy. Not thread-safe.
class Router {
public:
    enum class Way {
        by_name,      ///< default exchange; the key is the queue's name already
        relay,        ///< the only one that lets a header CC stay
        blind_copy,   ///< default exchange and BCC
        key_replaced, ///< default exchange, with the queue's name instead of the key
    };
    struct Message {
        std::string const& routing_key;
        bool has_cc = false;
    };

    /// `source` tells this move from others. `model` gives that of the target's vhost, or null; it is only called when
    /// that is needed.
    Router(session::Amqp& amqp, std::string source, std::function<topology::Model const*()> model);

    /// Takes the caller's exchange as the relay to this queue, and never declares or removes it.
    void use_relay(std::string const& queue, std::string exchange);

    /// Whether the user may have a relay to this queue. Changes nothing.
    bool may_relay(std::string const& queue);
    std::string const& relay_name(std::string const& queue) { return relay_of(queue).name; }
    /// What declares the relay, for a caller who does so on the channel that publishes: other nodes may learn of it
    /// late.
    session::Amqp::Request take_declaration(std::string const& queue);

    /// Declares the relay, unless that was done or taken.
    Way way_to(std::string const& queue, Message const& message);

    /// Of all queues that it was asked about. Throws as session::Amqp::attempt.
    void remove_relays();

private:
    struct Relay {
        std::string name;
        bool permitted = false;
        bool declared = false;
        bool temporary = true;
    };
    Relay& relay_of(std::string const& queue);
    bool may_name_queue(std::string const& key);

    session::Amqp& m_amqp;
    std::string m_source;
    std::function<topology::Model const*()> m_model;
    std::map<std::string, Relay> m_relays;         ///< by queue
    std::unordered_map<std::string, bool> m_names; ///< keys that the broker was asked about
};

} // namespace rmqha::transfer
