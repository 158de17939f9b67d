#include "transfer/forwarder.hpp"

#include "amqp/property_list.hpp"
#include "base/advice.hpp"
#include "base/units.hpp"
#include "output/console.hpp"
#include "release/features.hpp"
#include "session/session.hpp"
#include "topology/applications.hpp"
#include "transfer/expiry_guard.hpp"

#include <fmt/format.h>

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
    bool republished = false;
};

/// Source of the marks of AMQP 1.0: convert_from() in mc_amqpl.erl of RabbitMQ 4.2.
Marks marks_of(amqp::PropertyList const& properties)
{
    Marks marks{.amqp10 = properties.type() == "amqp-1.0"};
    properties.for_each_header([&](auto const& header) {
        auto const name = header.name;
        marks.delivery_headers = marks.delivery_headers || is_delivery_header(name);
        marks.cc = marks.cc || name == "CC";
        marks.republished = marks.republished || topology::marks_republishing(name);
        // Clients of AMQP 0-9-1 set a delivery time too.
        marks.amqp10 =
            marks.amqp10 || name == "x-group-id" || (name.starts_with("x-opt-") && name != "x-opt-delivery-time");
    });
    return marks;
}

/// The queues that get such a message, without those that get every message of the exchange, unless these are all.
std::set<std::string> addressed_queues(topology::Model const& model, std::string const& exchange,
                                       std::string const& key)
{
    auto const all = model.route({exchange, key}).queues;
    auto addressed = all;
    for (auto const* const binding : model.bindings_from(exchange)) {
        if (binding->routing_key == "#" && binding->destination.kind == topology::Kind::queue) {
            addressed.erase(binding->destination.name);
        }
    }
    return addressed.empty() ? all : addressed;
}

} // namespace

bool has_amqp10_marks(std::string_view encoded_properties)
{
    return marks_of(amqp::PropertyList(encoded_properties)).amqp10;
}

std::string lost_exchange_text(std::string const& routing_key)
{
    return fmt::format(
        "messages with the key \"{}\" lose the name of their exchange, because no exchange routes the key "
        "to it alone",
        routing_key);
}

Forwarder::Forwarder(session::Session& session, Router& router, ForwardOptions options)
    : m_session(session),
      m_router(router),
      m_options(std::move(options)),
      m_origin_room(m_options.gauges, m_options.accepted)
{
}

std::string Forwarder::forward(amqp::Delivery& delivery, messaging::Message& into)
{
    if (m_options.edit_properties != nullptr) {
        delivery.encoded_properties = m_options.edit_properties(delivery.encoded_properties);
    }
    amqp::PropertyList const properties(delivery.encoded_properties);
    auto const marks = marks_of(properties);
    if (auto hazard = alteration_of(properties, marks.amqp10)) {
        return note_hazard(std::move(*hazard));
    }
    std::optional<Death> origin;
    if (auto objection = m_options.queue.empty() ? find_origin(delivery, origin) : ""; !objection.empty()) {
        return objection;
    }
    auto const& queue = origin ? origin->queue : m_options.queue;
    auto const& key = origin ? origin->routing_keys.front() : delivery.routing_key;
    std::vector<std::string_view> blind_copies;
    std::optional<Way> way; // nothing: by the exchange that it came from
    if (origin && returns_by_exchange(*origin)) {
        into.exchange = origin->exchange;
    } else {
        auto address = m_router.address_for(queue, {.exchange = origin ? origin->exchange : delivery.exchange,
                                                    .routing_key = key,
                                                    .has_cc = marks.cc,
                                                    .renaming = renaming_of(delivery, marks.republished, marks.cc)});
        way = address.way;
        if (auto hazard = hazard_of(delivery, queue, key, address.way)) {
            return note_hazard(std::move(*hazard));
        }
        if (way == Way::relay || way == Way::blind_copy) {
            note_lost_exchange(queue, key, address);
        }
        if (way == Way::blind_copy) {
            blind_copies.emplace_back(queue);
        }
        if (!address.buffer.empty()) {
            blind_copies.push_back(address.buffer);
        }
        into.exchange = std::move(address.exchange);
    }
    into.routing_key = way == Way::key_replaced ? queue : key;

    bool const removes_cc = marks.cc && way != Way::relay;
    bool const removes_user_id = properties.user_id() && !may_keep(*properties.user_id());
    m_alterations.routing_key += way == Way::key_replaced ? 1U : 0U;
    m_alterations.cc += removes_cc ? 1U : 0U;
    m_alterations.user_id += removes_user_id ? 1U : 0U;
    m_alterations.by_name += into.exchange.empty() ? 1U : 0U;
    m_alterations.amqp10 += marks.amqp10 ? 1U : 0U;
    if (!marks.delivery_headers && !removes_cc && !removes_user_id && blind_copies.empty()) {
        into.encoded_properties = std::move(delivery.encoded_properties);
        return "";
    }
    auto const added = blind_copies.empty() ? "" : amqp::PropertyList::list_header("BCC", blind_copies);
    auto const removed = [&](std::string_view name) {
        return is_delivery_header(name) || name == "BCC" || (removes_cc && name == "CC");
    };
    into.encoded_properties =
        properties.edited({.removes_header = removed, .added_headers = added, .removes_user_id = removes_user_id});
    return "";
}

std::optional<Hazard> Forwarder::alteration_of(amqp::PropertyList const& properties, bool is_amqp10)
{
    auto const* const source = m_options.intact_from;
    auto const counts = [&](char const* key) { return source != nullptr && !m_options.accepted.contains(key); };
    if (is_amqp10 && counts(k_amqp10_key) && release::has(source->version, release::Feature::native_amqp10)) {
        return Hazard{k_amqp10_key, "it came from AMQP 1.0, and would lose the fields that AMQP 0-9-1 does not have"};
    }
    if (auto const user = properties.user_id(); user && counts(k_user_id_key) && !may_keep(*user)) {
        return Hazard{
            k_user_id_key,
            fmt::format(R"(it would lose its user-id "{}", which takes the tag impersonator to keep)", *user)};
    }
    if (auto const expiration = properties.expiration(); expiration && counts("delay-queue") &&
                                                         source->consumers == 0 && source->behavior &&
                                                         source->behavior->dead_letter_exchange) {
        if (base::milliseconds const delay(base::parse_integer(*expiration, 0, INT64_MAX).value_or(0));
            delay > k_harmless_delay) {
            return Hazard{"delay-queue",
                          fmt::format("its delay of {} would start again", base::format_duration(delay))};
        }
    }
    return std::nullopt;
}

std::string Forwarder::find_origin(amqp::Delivery const& delivery, std::optional<Death>& origin)
{
    origin = origin_of(amqp::decoded(delivery.encoded_properties).headers, m_options.origin_header);
    if (!origin) {
        return "not a dead letter: it has no x-death header, nor another that names its origin";
    }
    if (auto objection = skip_delay_queue(*origin); !objection.empty()) {
        return objection;
    }
    if (m_options.origin_exists && origin->queue.empty()) {
        auto const& key = origin->routing_keys.front();
        auto const queues =
            model() == nullptr ? std::set<std::string>{} : addressed_queues(*model(), origin->exchange, key);
        auto const found = std::ranges::find_if( // Spring Cloud Stream names its error queues so
            queues, [&](std::string const& one) { return queues.size() == 1 || one + ".dlq" == m_options.source; });
        if (found == queues.end()) {
            return base::advice("its original queue is not known: exchange \"{}\" may route key \"{}\" to no queue, or "
                                "to several; `{}` publishes it to that exchange",
                                origin->exchange, key, base::command("rmqha queue move --to-origin"))
                .text();
        }
        origin->queue = *found;
    }
    if (origin->reason == k_failed && origin->queue == m_options.source) {
        return "its headers name this queue as its origin";
    }
    if (m_options.origin_exists && !m_options.origin_exists(origin->queue)) {
        // A message that was parked after a delay queue had passed it on still has the key by which it went on.
        auto const& key = delivery.routing_key;
        if (origin->reason != "expired" || key.empty() || key == m_options.source || !m_options.origin_exists(key)) {
            return "queue \"" + origin->queue + "\", where it died, no longer exists";
        }
        origin = Death{key, origin->reason, "", {key}};
    }
    if (m_options.expiry != nullptr && m_origins.insert(origin->queue).second && model() != nullptr) {
        if (auto const* const queue = model()->queue(origin->queue)) {
            m_options.expiry->keep(queue->name, model()->behavior(*queue));
        }
    }
    auto hazard = take_origin_room(delivery, *origin);
    return hazard ? note_hazard(std::move(*hazard)) : "";
}

/// A message that an application has parked last died in its delay queue, where it would now never expire.
std::string Forwarder::skip_delay_queue(Death& origin)
{
    constexpr auto k_key = "delay-queue";
    if (origin.reason != "expired" || !origin.had_expiration || m_options.accepted.contains(k_key)) {
        return "";
    }
    auto const objection = [&](std::string_view doubt) {
        return note_hazard({k_key, fmt::format("it last expired in queue \"{}\", where it would now stay without an "
                                               "expiration, and {}",
                                               origin.queue, doubt)});
    };
    if (model() == nullptr) {
        return objection("it is not known whether that is a delay queue");
    }
    auto const* const queue = model()->queue(origin.queue);
    auto next = queue == nullptr ? std::nullopt : model()->dead_letters(*queue);
    if (!next) {
        return "";
    }
    auto const key = next->routing_key.value_or(origin.routing_keys.front());
    auto const queues = model()->route({next->exchange, key}).queues;
    if (queues.empty() || queues.contains(m_options.source)) {
        return "";
    }
    if (queues.size() > 1) {
        return objection("went on to several queues");
    }
    origin = {*queues.begin(), origin.reason, next->exchange, {key}};
    return "";
}

Router::Renaming Forwarder::renaming_of(amqp::Delivery const& delivery, bool is_republished, bool has_cc)
{
    using Renaming = Router::Renaming;
    if (m_options.keys != Keys::as_needed) {
        return m_options.keys == Keys::kept ? Renaming::last_resort : Renaming::always;
    }
    bool const was_sent_by_name = m_options.queues && delivery.routing_key == m_options.source &&
                                  m_options.source != m_options.queue &&
                                  (delivery.exchange.empty() || is_relay(delivery.exchange));
    if (was_sent_by_name && !m_source_key_matters) {
        m_source_key_matters = !m_options.queues->target.behavior || renaming_hazard(m_options.queue, m_options.source);
    }
    if (was_sent_by_name && m_source_key_matters == false && (is_republished || !has_cc)) {
        return Renaming::always;
    }
    return is_republished ? Renaming::instead_of_relay : Renaming::last_resort;
}

std::optional<Hazard> Forwarder::renaming_hazard(std::string const& queue, std::string const& routing_key) const
{
    std::optional<topology::QueueBehavior> behavior;
    if (m_options.queues) {
        behavior = m_options.queues->target.behavior;
    } else if (auto const* const found = model() == nullptr ? nullptr : model()->queue(queue)) {
        behavior = model()->behavior(*found);
    }
    if (!behavior || !behavior->dead_letter_exchange || behavior->dead_letter_routing_key) {
        return std::nullopt;
    }
    return key_hazard(model(), queue, *behavior, routing_key);
}

void Forwarder::note_lost_exchange(std::string const& queue, std::string const& routing_key,
                                   Router::Address const& address)
{
    if (m_options.keys == Keys::kept || m_alterations.exchange++ > 0) {
        return;
    }
    auto const text = fmt::format("queue \"{}\": {}", queue, lost_exchange_text(routing_key));
    if (address.way == Way::relay && (m_router.keeps_relays() || !is_relay(address.exchange))) {
        m_session.console.note(fmt::format(R"({}. They show "{}", which stays bound to the queue for consumers that )"
                                           "publish a message again{}",
                                           text, address.exchange,
                                           m_options.is_planned ? "" : "; --replace-key avoids that"));
    } else {
        m_session.console.warn(text + ". If its consumers publish a message there again, it is lost");
    }
}

/// Not if the first routing key may not be what brought it to its queue, or the exchange was a relay.
bool Forwarder::returns_by_exchange(Death const& death) const
{
    if (death.queue.empty()) {
        return true;
    }
    if (m_options.origin_exists || death.routing_keys.size() > 1 || death.exchange.empty() ||
        death.reason == k_failed || is_relay(death.exchange)) {
        return false;
    }
    auto const* const model = this->model();
    if (model == nullptr || model->route({.exchange = death.exchange, .routing_key = death.routing_keys.front()})
                                .queues.contains(death.queue)) {
        return true;
    }
    // It came by the header BCC, which the broker does not record, or by a binding that is gone.
    return model->queue(death.queue) == nullptr;
}

std::optional<Hazard> Forwarder::take_origin_room(amqp::Delivery const& delivery, Death const& death)
{
    auto const* const model = m_options.gauges.messages ? this->model() : nullptr;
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
    if (user_id == m_session.credentials().user) {
        return true;
    }
    if (!m_impersonator) {
        m_impersonator = has_tag(m_session, "impersonator");
        m_login_name = login_name(m_session);
    }
    return *m_impersonator || (!m_login_name.empty() && user_id == m_login_name);
}

std::optional<Hazard> Forwarder::hazard_of(amqp::Delivery const& delivery, std::string const& queue,
                                           std::string const& routing_key, Way way) const
{
    auto const counts = [&](std::optional<Hazard> const& hazard) {
        return hazard && !topology::is_accepted(hazard->key, m_options.accepted);
    };
    bool const replaced = way == Way::key_replaced;
    if (auto hazard = replaced ? renaming_hazard(queue, routing_key) : std::nullopt; counts(hazard)) {
        return hazard;
    }
    if (way == Way::blind_copy && m_options.intact_from != nullptr && !m_options.accepted.contains(k_exchange_key)) {
        return Hazard{k_exchange_key, "a consumer could not publish it again to the exchange that it would show, since "
                                      "this user may not declare one; --replace-key avoids that"};
    }
    if (!m_options.queues || m_options.is_planned) {
        return std::nullopt;
    }
    auto hazard = expiry_hazard(*m_options.queues, replaced ? queue : routing_key, delivery.encoded_properties);
    return counts(hazard) ? hazard : std::nullopt;
}

} // namespace rmqha::transfer
