#pragma once

#include "management/own_queues.hpp"
#include "messaging/publisher.hpp"
#include "session/amqp.hpp"
#include "transfer/inflows.hpp"

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>

namespace rmqha::transfer {

using management::is_relay;

// Keys of --accept.
inline constexpr auto k_exchange_key = "exchange";
inline constexpr auto k_temporary_relay_key = "temporary-exchange"; ///< the relays of a run are removed at its end

/// Decides how a message gets into one queue, and so which exchange and routing key its consumer sees. Consumers
/// dispatch by the key, queues dead-letter by it, and some consumers publish a message again to that exchange and key.
///
/// All of that keeps working with an exchange that routes the key to this queue alone. Without one, either the key
/// goes, or the message takes a relay: an auto-delete fanout exchange that is bound to this queue alone. It stays
/// as long as the queue, so that a consumer's retry finds it. A temporary one is named after source and target, so a
/// run that was killed leaves nothing that the next does not reuse and remove. A user who may not declare a relay
/// publishes to the default exchange with the queue in the header BCC, unless the key is the name of another queue,
/// which would get a copy. Whichever way it takes, a standby gets its copy. Not thread-safe.
class Router {
public:
    enum class Way {
        exchange,     ///< one that is bound to the queue
        by_name,      ///< default exchange; the key is the queue's name already
        relay,        ///< the only one that lets a header CC stay
        blind_copy,   ///< default exchange and BCC
        key_replaced, ///< default exchange, with the queue's name instead of the key
    };
    /// When the queue's name takes the place of the routing key.
    enum class Renaming { last_resort, instead_of_relay, always };
    struct Message {
        std::string const& exchange;
        std::string const& routing_key;
        bool has_cc = false;
        Renaming renaming = Renaming::last_resort;
    };
    struct Address {
        Way way;
        std::string exchange{};
        std::string_view buffer{}; ///< of a standby, for the header BCC; valid while the router lives
    };

    /// `session` and `amqp` are of the target's vhost. `source` tells the temporary relays of this run from others;
    /// empty: they stay. `model` gives that of the vhost, or null; it is only called when that is needed.
    Router(session::Session& session, session::Amqp& amqp, std::string source,
           std::function<topology::Model const*()> model);

    /// Whether the user may have a relay to this queue. Changes nothing.
    bool may_relay(std::string const& queue);
    bool keeps_relays() const noexcept { return m_source.empty(); }
    /// For PublishOptions::prepare: declares the relay on the channel that publishes, as other nodes may learn of it
    /// late. Then address_for() leaves that to the publisher. The result may be called from any thread.
    messaging::Preparation take_declaration(std::string const& queue);

    /// Declares the relay, unless that was done or taken.
    Address address_for(std::string const& queue, Message const& message);

    /// The temporary ones of all queues that it was asked about. Throws as session::Amqp::attempt.
    void remove_relays();

private:
    struct Relay {
        std::string name;
        bool permitted = false;
        bool declared = false;
    };
    Relay& relay_of(std::string const& queue);
    bool may_name_queue(std::string const& key);
    bool may_publish(std::string const& exchange);

    session::Session& m_session;
    session::Amqp& m_amqp;
    std::string m_source;
    std::function<topology::Model const*()> m_model;
    std::map<std::string, Relay> m_relays;         ///< by queue
    std::map<std::string, Inflows> m_inflows;      ///< by queue
    std::unordered_map<std::string, bool> m_names; ///< keys that the broker was asked about
};

/// The name of the lock of a run: `source` as for its Router, `to` empty for several targets. A second run would
/// publish the messages again, or remove the relays of the first. A user who is refused this lock cannot have relays
/// either.
std::string lock_name(std::string const& source, std::string const& to);

} // namespace rmqha::transfer
