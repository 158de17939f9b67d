#include "transfer/router.hpp"

#include "base/digest.hpp"
#include "management/site_objects.hpp"
#include "topology/model.hpp"

#include <fmt/format.h>

#include <tuple>
#include <utility>

namespace rmqha::transfer {

using management::k_relay_prefix;

Router::Router(session::Session& session, session::Amqp& amqp, std::string source,
               std::function<topology::Model const*()> model)
    : m_session(session), m_amqp(amqp), m_source(std::move(source)), m_model(std::move(model))
{
}

/// The broker checks permissions before it finds that there is nothing to unbind: write on the destination, and read
/// on the source. Likewise configure, before it finds no exchange to delete.
Router::Relay& Router::relay_of(std::string const& queue)
{
    if (auto const found = m_relays.find(queue); found != m_relays.end()) {
        return found->second;
    }
    auto name = fmt::format("{}{:016x}", k_relay_prefix, base::digest(queue, base::digest(m_source)));
    auto const refusal = m_amqp.attempt([&, unused = name + "0"](amqp::Channel& channel, base::TimePoint deadline) {
        channel.delete_exchange(unused, deadline);
        channel.unbind_exchange({.source = unused, .destination = unused}, deadline);
        channel.unbind_queue({.source = unused, .destination = queue}, deadline);
    });
    bool const permitted = !refusal || refusal->code() != base::ExitCode::denied;
    return m_relays[queue] = {.name = std::move(name), .permitted = permitted};
}

bool Router::may_relay(std::string const& queue)
{
    return relay_of(queue).permitted;
}

messaging::Preparation Router::take_declaration(std::string const& queue)
{
    auto& relay = relay_of(queue);
    relay.declared = true;
    return {.exchange = relay.name,
            .request = [name = relay.name, queue](amqp::Channel& channel, base::TimePoint deadline) {
                channel.declare_exchange({.name = name, .type = "fanout", .auto_delete = true}, deadline);
                channel.bind_queue({.source = name, .destination = queue}, deadline);
            }};
}

Router::Address Router::address_for(std::string const& queue, Message const& message)
{
    bool const is_name = message.routing_key == queue;
    auto& inflows =
        m_inflows.try_emplace(queue, m_session, queue, [this](std::string const& one) { return may_publish(one); })
            .first->second;
    auto const named = is_name ? Way::by_name : Way::key_replaced;
    if (message.renaming == Renaming::always) {
        return {named, "", inflows.buffer()};
    }
    if (!message.has_cc && !(is_name && message.exchange.empty())) { // an exchange would route by the keys of CC too
        if (auto const* const exchange = inflows.exchange_for(message.exchange, message.routing_key)) {
            return {Way::exchange, *exchange};
        }
    }
    if (message.renaming == Renaming::instead_of_relay || (is_name && !message.has_cc)) {
        return {named, "", inflows.buffer()};
    }
    if (inflows.may_use_inlet()) {
        return {Way::relay, management::inlet_exchange(queue)};
    }
    auto& relay = relay_of(queue);
    if (relay.permitted) {
        if (!relay.declared) {
            std::ignore = m_amqp.attempt(take_declaration(queue).request); // without the queue, it is returned
        }
        return {Way::relay, relay.name};
    }
    return {is_name || may_name_queue(message.routing_key) ? named : Way::blind_copy, "", inflows.buffer()};
}

/// As in relay_of(). This asks for the permission to read as well.
bool Router::may_publish(std::string const& exchange)
{
    return !m_amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.unbind_exchange(
            {.source = exchange, .destination = exchange, .routing_key = std::string(k_relay_prefix)}, deadline);
    });
}

bool Router::may_name_queue(std::string const& key)
{
    constexpr std::size_t k_most_questions = 1000; // each "no" is an error in the broker's log
    if (key.starts_with("amq.rabbitmq.reply-to")) {
        return true;
    }
    if (key.empty()) {
        return false;
    }
    if (auto const* const model = m_model()) {
        return model->queue(key) != nullptr;
    }
    if (auto const found = m_names.find(key); found != m_names.end()) {
        return found->second;
    }
    if (m_names.size() == k_most_questions) {
        return true;
    }
    auto const refusal = m_amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_queue({.name = key, .passive = true, .arguments = {}}, deadline);
    });
    return m_names[key] = !refusal || refusal->cause() != amqp::Cause::no_queue;
}

void Router::remove_relays()
{
    for (auto& entry : m_relays) {
        auto& relay = entry.second;
        if (relay.permitted && !keeps_relays()) {
            std::ignore = m_amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
                channel.delete_exchange(relay.name, deadline);
            });
            relay.declared = false;
        }
    }
}

std::string lock_name(std::string const& source, std::string const& to)
{
    return fmt::format("{}lock.{:016x}", k_relay_prefix, base::digest(to, base::digest(source)));
}

} // namespace rmqha::transfer
