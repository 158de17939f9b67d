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

namespace rmqha::transfer {

inline constexpr auto k_amqp10_key = "amqp-1.0"; ///< of --accept

/// Whether a message shows that it was converted from AMQP 1.0. Not all such messages do.
bool has_amqp10_marks(std::string_view encoded_properties);

/// Numbers of messages that do not arrive as they were published.
struct Alterations {
    std::uint64_t routing_key = 0; ///< replaced by the name of the target
    std::uint64_t cc = 0;          ///< header removed
    std::uint64_t user_id = 0;     ///< removed
    std::uint64_t amqp10 = 0;      ///< show that they were converted from AMQP 1.0
};

struct ForwardOptions {
    std::string queue; ///< empty: each dead letter goes back to its origin
    std::string user;  ///< who publishes
    /// Whether that user may keep the user-id of others. Called once, if at all; null: no.
    std::function<bool()> is_impersonator{};
    std::function<topology::Model const*()> model{}; ///< as of Router
    std::optional<Comparison> queues{};              ///< nothing: no Hazard is looked for
    bool checks_expiry = true;
    std::set<std::string> accepted{};
    OriginRoom::Gauges gauges{}; ///< for dead letters that go back, when there is a model
    /// Unless null, dead letters go only to the queue where they died, and stay if this says that it is gone.
    std::function<bool(std::string const& queue)> origin_exists{};
    std::string (*edit_properties)(std::string const& encoded) = nullptr; ///< see MoveOrder
};

/// Makes of a delivery the message that is published, with its encoded properties as they came wherever the broker
/// allows. Not thread-safe.
class Forwarder {
public:
    Forwarder(Router& router, ForwardOptions options);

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
    bool returns_by_exchange(Death const& death) const;
    std::optional<Hazard> take_origin_room(amqp::Delivery const& delivery, Death const& death);
    /// Returns its text.
    std::string note_hazard(Hazard hazard);
    bool may_keep(std::string_view user_id);
    std::optional<Hazard> hazard_of(amqp::Delivery const& delivery, Router::Way way) const;

    Router& m_router;
    ForwardOptions m_options;
    OriginRoom m_origin_room;
    std::optional<bool> m_impersonator;
    Alterations m_alterations;
    std::string m_hazard_key;
    std::string m_hazard_text;
};

} // namespace rmqha::transfer
