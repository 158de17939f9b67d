#include "transfer/router.hpp"

#include "base/digest.hpp"
#include "topology/model.hpp"

#include <fmt/format.h>

#include <tuple>
#include <utility>

namespace rmqha::transfer {

namespace {

constexpr std::string_view k_relay_prefix = "rmqha.move.";

} // namespace

bool is_relay(std::string_view exchange)
{
    return exchange.starts_with(k_relay_prefix);
}

Router::Router(session::Amqp& amqp, std::string source, std::function<topology::Model const*()> model)
    : m_amqp(amqp), m_source(std::move(source)), m_model(std::move(model))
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

void Router::use_relay(std::string const& queue, std::string exchange)
{
    m_relays[queue] = {.name = std::move(exchange), .permitted = true, .declared = true, .temporary = false};
}

bool Router::may_relay(std::string const& queue)
{
    return relay_of(queue).permitted;
}

session::Amqp::Request Router::take_declaration(std::string const& queue)
{
    auto& relay = relay_of(queue);
    relay.declared = true;
    return [name = relay.name, queue](amqp::Channel& channel, base::TimePoint deadline) {
        channel.declare_exchange({.name = name, .type = "fanout", .auto_delete = true}, deadline);
        channel.bind_queue({.source = name, .destination = queue}, deadline);
    };
}

Router::Way Router::way_to(std::string const& queue, Message const& message)
{
    if (auto const given = m_relays.find(queue); given != m_relays.end() && !given->second.temporary) {
        return Way::relay;
    }
    bool const is_name = message.routing_key == queue;
    if (is_name && !message.has_cc) {
        return Way::by_name;
    }
    auto& relay = relay_of(queue);
    if (relay.permitted) {
        if (!relay.declared) {
            std::ignore = m_amqp.attempt(take_declaration(queue)); // without the queue, the message is returned
        }
        return Way::relay;
    }
    return is_name ? Way::by_name : may_name_queue(message.routing_key) ? Way::key_replaced : Way::blind_copy;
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
        if (relay.permitted && relay.temporary) {
            std::ignore = m_amqp.attempt([&](amqp::Channel& channel, base::TimePoint deadline) {
                channel.delete_exchange(relay.name, deadline);
            });
            relay.declared = false;
        }
    }
}

} // namespace rmqha::transfer
