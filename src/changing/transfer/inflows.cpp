#include "transfer/inflows.hpp"

#include "management/site_objects.hpp"
#include "transfer/queue_facts.hpp"
#include "transfer/router.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::transfer {

namespace {

std::string first_destination(session::Session& session, std::string const& exchange, topology::Kind kind)
{
    auto const part = exchange_with_bindings(session, exchange).value_or(topology::Topology{});
    auto const found = std::ranges::find(part.bindings, kind, [](auto const& one) { return one.destination.kind; });
    return found == part.bindings.end() ? "" : found->destination.name;
}

} // namespace

Inflows::Inflows(session::Session& session, std::string queue, std::function<bool(std::string const&)> may_publish)
    : m_session(session), m_queue(std::move(queue)), m_may_publish(std::move(may_publish))
{
    bool has_inlet = false;
    bool has_extra_bcc = false;
    for (auto const& binding : bindings_into(session, m_queue)) {
        if (binding.source == management::inlet_exchange(m_queue)) {
            has_inlet = true;
            has_extra_bcc = has_extra_bcc || binding.routing_key.starts_with(management::k_extra_bcc_mark);
        } else if (!is_relay(binding.source) && !management::is_site_object(binding.source)) {
            m_inflows.try_emplace(binding.source);
        }
    }
    if (has_inlet && !has_extra_bcc) {
        auto const link = first_destination(session, management::inlet_exchange(m_queue), topology::Kind::exchange);
        m_buffer = link.empty() ? "" : first_destination(session, link, topology::Kind::queue);
    }
}

bool Inflows::may_use_inlet()
{
    if (!m_inlet_permitted) {
        m_inlet_permitted = !m_buffer.empty() && m_may_publish(management::inlet_exchange(m_queue));
    }
    return *m_inlet_permitted;
}

std::string const* Inflows::exchange_for(std::string const& own, std::string const& routing_key)
{
    constexpr int k_most_others = 16; // each costs two requests, and a match for each message
    if (m_inflows.empty() || (m_asked && m_asked->first == own && m_asked->second == routing_key)) {
        return m_answer;
    }
    m_asked = {own, routing_key};
    if (auto const found = m_inflows.find(own); found != m_inflows.end() && serves(own, found->second, routing_key)) {
        return m_answer = &found->first;
    }
    int tried = 0;
    for (auto& [exchange, inflow] : m_inflows) {
        if (tried++ < k_most_others && exchange != own && serves(exchange, inflow, routing_key)) {
            return m_answer = &exchange;
        }
    }
    return m_answer = nullptr;
}

bool Inflows::serves(std::string const& exchange, Inflow& inflow, std::string const& routing_key)
{
    if (!inflow.model) {
        inflow.model = model_of(exchange);
    }
    auto const* const model = inflow.model->get();
    if (model == nullptr) {
        return false;
    }
    if (auto const queues = model->route({exchange, routing_key}).queues;
        queues.size() != 1 || !queues.contains(m_queue)) {
        return false;
    }
    if (!inflow.permitted) {
        inflow.permitted = m_may_publish(exchange);
        if (auto const keys =
                model->exchange(exchange)->type == "topic" ? writable_topics(m_session, exchange) : std::nullopt) {
            inflow.keys.emplace(keys->empty() ? "^$" : *keys);
        }
    }
    return *inflow.permitted && (!inflow.keys || inflow.keys->matches(routing_key));
}

/// All other destinations become one queue without a name. Those of a standby are left out: it should get its copy.
std::unique_ptr<topology::Model const> Inflows::model_of(std::string const& exchange)
{
    auto part = exchange_with_bindings(m_session, exchange);
    if (!part) {
        return nullptr;
    }
    auto& source = part->exchanges.front();
    if (source.internal || (source.type != "direct" && source.type != "topic" && source.type != "fanout")) {
        return nullptr;
    }
    source.arguments.clear();
    part->queues = {{.name = m_queue}, {.name = ""}};
    topology::Object const target{topology::Kind::queue, m_queue};
    std::erase_if(part->bindings, [&](topology::Binding const& one) {
        return one.destination != target && management::is_site_queue(one.destination.name);
    });
    for (auto& binding : part->bindings) {
        binding.destination = binding.destination == target ? target : topology::Object{};
    }
    return std::make_unique<topology::Model const>(std::move(*part));
}

} // namespace rmqha::transfer
