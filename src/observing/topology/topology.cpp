#include "topology/topology.hpp"

#include "base/json.hpp"
#include "management/site_objects.hpp"
#include "topology/applications.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace rmqha::topology {

std::string_view to_string(Kind kind)
{
    return kind == Kind::queue ? "queue" : kind == Kind::exchange ? "exchange" : "vhost";
}

bool is_delayed(Exchange const& exchange)
{
    return exchange.type == k_delayed_type;
}

std::string routing_type(Exchange const& exchange)
{
    auto const delayed = exchange.arguments.find("x-delayed-type");
    return is_delayed(exchange) && delayed != exchange.arguments.end() ? string_in(delayed->second) : exchange.type;
}

std::string title_of(Object const& object)
{
    return fmt::format("{} \"{}\"", to_string(object.kind), object.name);
}

void remove(Topology& topology, std::vector<Object> const& objects)
{
    std::map<std::string, std::size_t> bindings_left; // of auto-delete exchanges
    for (auto const& exchange : topology.exchanges) {
        if (exchange.auto_delete) {
            bindings_left[exchange.name] = 0;
        }
    }
    std::multimap<Object, std::string> sources;
    for (auto const& binding : topology.bindings) {
        if (auto const found = bindings_left.find(binding.source); found != bindings_left.end()) {
            ++found->second;
            sources.emplace(binding.destination, binding.source);
        }
    }
    std::set<Object> removed;
    for (auto open = objects; !open.empty();) {
        auto const object = open.back();
        open.pop_back();
        if (!removed.insert(object).second) {
            continue;
        }
        for (auto [one, end] = sources.equal_range(object); one != end; ++one) {
            if (--bindings_left[one->second] == 0) {
                open.push_back({Kind::exchange, one->second});
            }
        }
    }
    std::erase_if(topology.queues, [&](Queue const& one) { return removed.contains({Kind::queue, one.name}); });
    std::erase_if(topology.exchanges, [&](Exchange const& one) {
        return removed.contains({Kind::exchange, one.name});
    });
    std::erase_if(topology.bindings, [&](Binding const& one) {
        return removed.contains(one.destination) || removed.contains({Kind::exchange, one.source});
    });
}

Owner owner_of(Queue const& queue)
{
    if (mqtt().has_queue(queue.name)) {
        return Owner::mqtt;
    }
    if (queue.name.starts_with("stomp-subscription-")) {
        return Owner::stomp;
    }
    auto const purpose = queue.arguments.find("x-internal-purpose");
    if (queue.name.starts_with("federation: ") || management::is_site_object(queue.name) ||
        (purpose != queue.arguments.end() && string_in(purpose->second) == "federation")) {
        return Owner::federation;
    }
    return queue.exclusive || queue.name.starts_with("amq.") ? Owner::connection : Owner::nobody;
}

std::string_view to_string(Owner owner)
{
    switch (owner) {
    case Owner::connection:
        return "a client connection";
    case Owner::mqtt:
        return "the MQTT plugin";
    case Owner::stomp:
        return "the STOMP plugin";
    case Owner::federation:
        return "a federation link";
    case Owner::nobody:
        break;
    }
    return {};
}

std::string string_in(std::string const& json)
{
    if (json.size() >= 2 && json.front() == '"' && !json.contains('\\')) {
        return json.substr(1, json.size() - 2);
    }
    auto const value = base::parsed_json<nlohmann::json>(json);
    return value.is_string() ? value.get<std::string>() : std::string();
}

std::string json_of(std::string const& text)
{
    return base::json_text(nlohmann::json(text));
}

} // namespace rmqha::topology
