#include "flow/behaviors.hpp"

#include "topology/applications.hpp"

#include <algorithm>

namespace rmqha::flow {

Behaviors::Behaviors(std::string version, std::vector<management::Policy> const& policies)
    : m_version(std::move(version))
{
    auto const federates = [](auto const& entry) { return entry.first.starts_with("federation-upstream"); };
    for (auto const& policy : policies) {
        m_policies[policy.vhost].push_back(policy);
        if (std::ranges::any_of(policy.definition, federates)) {
            m_federated.insert(policy.vhost);
        }
    }
}

topology::Policies const& Behaviors::in(std::string const& vhost)
{
    return m_compiled.try_emplace(vhost, m_version, vhost, m_policies[vhost]).first->second;
}

Queue Behaviors::queue_of(management::Queue const& listed)
{
    topology::Queue const declared{
        .name = listed.name, .type = listed.type, .exclusive = listed.exclusive, .arguments = listed.arguments};
    auto const& policies = in(listed.vhost);
    Queue queue{.key = {listed.vhost, listed.name}, .type = listed.type, .behavior = policies.behavior(declared)};
    if (queue.behavior.has_length_limit()) {
        auto const& arguments = listed.arguments;
        queue.chose_to_drop = arguments.contains("x-max-length") || arguments.contains("x-max-length-bytes") ||
                              arguments.contains("x-overflow") ||
                              policies.effective(declared).definition.contains("overflow");
    }
    queue.has_consumers = listed.consumers > 0U;
    if (listed.messages && listed.messages_ready) {
        queue.ready = *listed.messages_ready;
        auto const others = *listed.messages - std::min(*listed.messages, queue.ready);
        queue.unacknowledged = listed.type == "quorum" && listed.messages_unacknowledged
                                   ? std::min(others, *listed.messages_unacknowledged)
                                   : others;
        (queue.behavior.at_least_once ? queue.dead_letters : queue.delayed) = others - queue.unacknowledged;
    }
    queue.is_counted = listed.messages.has_value();
    return queue;
}

bool has_uuid_name(std::string const& name)
{
    constexpr std::size_t k_uuid_length = 36;
    return name.size() == k_uuid_length && std::ranges::count(name, '-') == 4 &&
           name.find_first_not_of("0123456789abcdef-") == std::string::npos;
}

bool is_session_queue(std::string const& name)
{
    return topology::mqtt().has_queue(name);
}

} // namespace rmqha::flow
