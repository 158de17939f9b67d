#pragma once

#include "messaging/source.hpp"
#include "transfer/address.hpp"
#include "transfer/origin_room.hpp"
#include "transfer/router.hpp"
#include "transfer/target_rules.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>

namespace rmqha::amqp {
class PropertyList;
}

namespace rmqha::transfer {

class ExpiryGuard;

// Keys of --accept.
inline constexpr auto k_amqp10_key = "amqp-1.0";
inline constexpr auto k_user_id_key = "user-id";

/// Whether a message shows that it was converted from AMQP 1.0. Not all such messages do.
bool has_amqp10_marks(std::string_view encoded_properties);

/// Numbers of messages that do not arrive as they were published.
struct Alterations {
    std::uint64_t routing_key = 0; ///< replaced by the name of the target
    std::uint64_t exchange = 0;    ///< replaced by a relay, or by the default exchange with BCC
    std::uint64_t cc = 0;          ///< header removed
    std::uint64_t user_id = 0;     ///< removed
    std::uint64_t amqp10 = 0;      ///< show that they were converted from AMQP 1.0
    std::uint64_t by_name = 0;     ///< sent through the default exchange, whether or not they came that way
};

/// What becomes of routing keys that no exchange routes to the target alone.
enum class Keys {
    as_needed, ///< replaced by the target's name where the message was sent to the source by name, or will be published
               ///< again
    kept,      ///< the messages only pass through the target
    replaced,  ///< all are
};

struct ForwardOptions {
    std::string source; ///< the queue that the messages come from
    std::string queue;  ///< empty: each dead letter goes back to its origin
    Keys keys = Keys::as_needed;
    std::string origin_header{};                     ///< see origin_of()
    std::function<topology::Model const*()> model{}; ///< as of Router
    std::optional<Comparison> queues{};              ///< nothing: no Hazard is looked for
    bool is_planned = false; ///< by a migration, whose plan has checked expiry, and named the remedies
    std::set<std::string> accepted{};
    OriginRoom::Gauges gauges{}; ///< for dead letters that go back, when there is a model
    /// Unless null, dead letters go only to the queue where they died, and stay if this says that it is gone.
    std::function<bool(std::string const& queue)> origin_exists{};
    ExpiryGuard* expiry = nullptr;                                        ///< keeps the origins of dead letters alive
    std::string (*edit_properties)(std::string const& encoded) = nullptr; ///< see MoveOrder
    QueueFacts const* intact_from = nullptr;                              ///< the source, if MoveOrder::keeps_intact
};

/// Makes of a delivery the message that is published, with its encoded properties as they came wherever the broker
/// allows. Not thread-safe.
class Forwarder {
public:
    /// `session` is the one that publishes. Its console is told of the first message that loses its exchange.
    Forwarder(session::Session& session, Router& router, ForwardOptions options);

    /// Fills in all but the body, and may use up the delivery's properties. Returns why the message has to stay in the
    /// source; empty when it can go.
    std::string forward(amqp::Delivery& delivery, messaging::Message& into);

    Alterations const& alterations() const noexcept { return m_alterations; }
    /// The --accept key of the first Hazard that kept a message back; empty without one.
    std::string const& hazard_key() const noexcept { return m_hazard_key; }
    /// Its text.
    std::string const& hazard_text() const noexcept { return m_hazard_text; }
    /// See OriginRoom::refusing().
    std::vector<std::string> refusing_origins() const { return m_origin_room.refusing(); }

private:
    /// Both return why the message has to stay.
    std::string find_origin(amqp::Delivery const& delivery, std::optional<Death>& origin);
    std::string skip_delay_queue(Death& origin);
    Router::Renaming renaming_of(amqp::Delivery const& delivery, bool is_republished, bool has_cc);
    std::optional<Hazard> renaming_hazard(std::string const& queue, std::string const& routing_key) const;
    topology::Model const* model() const { return m_options.model ? m_options.model() : nullptr; }
    void note_lost_exchange(std::string const& queue, std::string const& routing_key, Router::Address const& address);
    bool returns_by_exchange(Death const& death) const;
    std::optional<Hazard> take_origin_room(amqp::Delivery const& delivery, Death const& death);
    /// Returns its text.
    std::optional<Hazard> alteration_of(amqp::PropertyList const& properties, bool is_amqp10);
    std::string note_hazard(Hazard hazard);
    bool may_keep(std::string_view user_id);
    std::optional<Hazard> hazard_of(amqp::Delivery const& delivery, std::string const& queue,
                                    std::string const& routing_key, Router::Way way) const;

    session::Session& m_session;
    Router& m_router;
    ForwardOptions m_options;
    OriginRoom m_origin_room;
    std::set<std::string> m_origins; ///< that `expiry` was told of
    std::optional<bool> m_impersonator;
    std::string m_login_name; ///< asked for with m_impersonator
    std::optional<bool> m_source_key_matters;
    Alterations m_alterations;
    std::string m_hazard_key;
    std::string m_hazard_text;
};

/// What is said of messages that go through a relay.
std::string lost_exchange_text(std::string const& routing_key);

} // namespace rmqha::transfer
