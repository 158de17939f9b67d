#include "flow/routes.hpp"

#include "base/encoding.hpp"
#include "management/fields.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::flow {

Routes::Vhost const* Routes::of(std::string const& vhost)
{
    constexpr std::size_t k_most_vhosts = 20;
    auto known = m_vhosts.find(vhost);
    if (known == m_vhosts.end() && m_vhosts.size() < k_most_vhosts) {
        known = m_vhosts.emplace(vhost, read(vhost)).first;
    }
    return known != m_vhosts.end() && known->second.model ? &known->second : nullptr;
}

Routes::Vhost Routes::read(std::string const& vhost) const
{
    constexpr std::size_t k_most_queues = 5'000; // more take the broker too long to list
    std::vector<topology::Queue> listed;
    for (auto const* const one : m_cluster.queues) {
        if (one->vhost == vhost) {
            listed.push_back({one->name, one->type, one->durable, one->auto_delete, one->exclusive, one->arguments});
        }
    }
    if (listed.size() > k_most_queues && !m_request.focus) {
        return {};
    }
    auto const path = [&](char const* list, char const* query = "disable_stats=true") {
        return fmt::format("/api/{}/{}?{}", list, base::percent_encoded(vhost), query);
    };
    std::vector paths{path("exchanges"),
                      path("bindings", "columns=source,destination,destination_type,routing_key,arguments"),
                      path("consumers", "columns=queue.name")};
    if (m_request.focus) { // then the others may not have been listed
        paths.push_back(path("queues"));
    }
    auto const results = m_ask(paths);
    auto const queues = m_request.focus ? topology::read_queues(results.at(3)) : std::move(listed);
    auto const exchanges = topology::read_exchanges(results.at(0));
    auto const bindings = topology::read_bindings(results.at(1));
    if (value_of(queues) == nullptr || value_of(exchanges) == nullptr || value_of(bindings) == nullptr) {
        return {};
    }
    Vhost routes{.model = std::make_unique<topology::Model>(
                     topology::Topology{m_cluster.version, vhost, *value_of(queues), *value_of(exchanges),
                                        *value_of(bindings), m_cluster.policies})};
    std::ignore = management::for_each_item(results.at(2), [&](nlohmann::json const& one) {
        routes.consumed.insert(management::text(management::object_in(one, "queue"), "name"));
    });
    return routes;
}

} // namespace rmqha::flow
