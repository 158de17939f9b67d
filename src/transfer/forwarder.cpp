#include "transfer/forwarder.hpp"

#include "amqp/property_list.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

using Way = Router::Way;

/// What the properties of a message hold that matters for publishing it again.
struct Marks {
    bool delivery_headers = false;
    bool cc = false;
    bool amqp10 = false;
};

/// Source of the marks of AMQP 1.0: convert_from() in mc_amqpl.erl of RabbitMQ 4.2.
Marks marks_of(amqp::PropertyList const& properties)
{
    Marks marks{.amqp10 = properties.type() == "amqp-1.0"};
    properties.for_each_header([&](auto const& header) {
        auto const name = header.name;
        marks.delivery_headers = marks.delivery_headers || is_delivery_header(name);
        marks.cc = marks.cc || name == "CC";
        marks.amqp10 = marks.amqp10 || name == "x-group-id" || name.starts_with("x-opt-");
    });
    return marks;
}

} // namespace

bool has_amqp10_marks(std::string_view encoded_properties)
{
    return marks_of(amqp::PropertyList(encoded_properties)).amqp10;
}

Forwarder::Forwarder(Router& router, ForwardOptions options)
    : m_router(router), m_options(std::move(options)), m_origin_room(m_options.gauges, m_options.accepted)
{
}

std::string Forwarder::forward(amqp::Delivery& delivery, messaging::Message& into)
{
    if (m_options.edit_properties != nullptr) {
        delivery.encoded_properties = m_options.edit_properties(delivery.encoded_properties);
    }
    amqp::PropertyList const properties(delivery.encoded_properties);
    auto const marks = marks_of(properties);
    std::optional<Death> origin;
    if (m_options.queue.empty()) {
        auto deaths = deaths_of(amqp::decoded(delivery.encoded_properties).headers);
        if (deaths.empty()) {
            return "not a dead letter: it has no x-death header";
        }
        origin = std::move(deaths.front());
        if (m_options.origin_exists && (origin->queue.empty() || !m_options.origin_exists(origin->queue))) {
            return "queue \"" + origin->queue + "\", where it died, no longer exists";
        }
        if (auto hazard = take_origin_room(delivery, *origin)) {
            return note_hazard(std::move(*hazard));
        }
    }
    auto const& queue = origin ? origin->queue : m_options.queue;
    auto const& key = origin ? origin->routing_keys.front() : delivery.routing_key;
    std::optional<Way> way; // nothing: by the exchange that it came from
    if (origin && returns_by_exchange(*origin)) {
        into.exchange = origin->exchange;
    } else {
        way = m_router.way_to(queue, {.routing_key = key, .has_cc = marks.cc});
        if (auto hazard = hazard_of(delivery, *way)) {
            return note_hazard(std::move(*hazard));
        }
        into.exchange = way == Way::relay ? m_router.relay_name(queue) : "";
    }
    into.routing_key = way == Way::key_replaced ? queue : key;

    bool const removes_cc = marks.cc && way != Way::relay;
    bool const removes_user_id = properties.user_id() && !may_keep(*properties.user_id());
    m_alterations.routing_key += way == Way::key_replaced ? 1U : 0U;
    m_alterations.cc += removes_cc ? 1U : 0U;
    m_alterations.user_id += removes_user_id ? 1U : 0U;
    m_alterations.amqp10 += marks.amqp10 ? 1U : 0U;
    if (!marks.delivery_headers && !removes_cc && !removes_user_id && way != Way::blind_copy) {
        into.encoded_properties = std::move(delivery.encoded_properties);
        return "";
    }
    auto const added = way == Way::blind_copy ? amqp::PropertyList::list_header("BCC", queue) : "";
    auto const removed = [&](std::string_view name) {
        return is_delivery_header(name) || name == "BCC" || (removes_cc && name == "CC");
    };
    into.encoded_properties =
        properties.edited({.removes_header = removed, .added_headers = added, .removes_user_id = removes_user_id});
    return "";
}

/// Not if the first routing key may not be what brought it to its queue, or the exchange was a relay.
bool Forwarder::returns_by_exchange(Death const& death) const
{
    if (death.queue.empty()) {
        return true;
    }
    if (m_options.origin_exists || death.routing_keys.size() > 1 || death.exchange.empty() ||
        is_relay(death.exchange)) {
        return false;
    }
    auto const* const model = m_options.model ? m_options.model() : nullptr;
    if (model == nullptr || model->route({.exchange = death.exchange, .routing_key = death.routing_keys.front()})
                                .queues.contains(death.queue)) {
        return true;
    }
    // It came by the header BCC, which the broker does not record, or by a binding that is gone.
    return model->queue(death.queue) == nullptr;
}

std::optional<Hazard> Forwarder::take_origin_room(amqp::Delivery const& delivery, Death const& death)
{
    auto const* const model = m_options.model && m_options.gauges.messages ? m_options.model() : nullptr;
    if (model == nullptr) {
        return std::nullopt;
    }
    auto const queues =
        returns_by_exchange(death)
            ? model->route({.exchange = death.exchange, .routing_key = death.routing_keys.front()}).queues
            : std::set{death.queue};
    return m_origin_room.take(*model, queues, {delivery.body.size(), delivery.encoded_properties.size()});
}

std::string Forwarder::note_hazard(Hazard hazard)
{
    if (m_hazard_key.empty()) {
        m_hazard_key = hazard.key;
        m_hazard_text = hazard.text;
    }
    return std::move(hazard.text);
}

bool Forwarder::may_keep(std::string_view user_id)
{
    if (user_id == m_options.user) {
        return true;
    }
    if (!m_impersonator) {
        m_impersonator = m_options.is_impersonator && m_options.is_impersonator();
    }
    return *m_impersonator;
}

std::optional<Hazard> Forwarder::hazard_of(amqp::Delivery const& delivery, Way way) const
{
    if (!m_options.queues) {
        return std::nullopt;
    }
    auto const counts = [&](std::optional<Hazard> const& hazard) {
        return hazard && !topology::is_accepted(hazard->key, m_options.accepted);
    };
    bool const replaced = way == Way::key_replaced;
    if (auto hazard = replaced ? key_hazard(*m_options.queues, delivery.routing_key) : std::nullopt; counts(hazard)) {
        return hazard;
    }
    if (!m_options.checks_expiry) {
        return std::nullopt;
    }
    auto hazard = expiry_hazard(*m_options.queues, replaced ? m_options.queue : delivery.routing_key,
                                delivery.encoded_properties);
    return counts(hazard) ? hazard : std::nullopt;
}

} // namespace rmqha::transfer
