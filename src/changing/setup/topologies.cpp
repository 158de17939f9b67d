#include "setup/topologies.hpp"

#include "base/json.hpp"
#include "management/site_objects.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::setup {
namespace {

topology::Arguments arguments_from(std::string const& text)
{
    topology::Arguments arguments;
    if (!text.empty() && text != "{}") {
        auto const table = base::required_json<nlohmann::json>(text);
        for (auto const& [name, value] : table.items()) {
            arguments[name] = canonical(value);
        }
    }
    return arguments;
}

std::string arguments_text(topology::Arguments const& arguments)
{
    auto table = nlohmann::json::object();
    for (auto const& [name, value] : arguments) {
        table[name] = base::required_json<nlohmann::json>(value);
    }
    return canonical(table);
}

} // namespace

topology::Queue queue_of(Object const& object)
{
    auto const type = text_of(object, "type");
    return {.name = object.id.names.front(),
            .type = type.empty() ? "classic" : type,
            .durable = field_of(object, "durable") != "false",
            .auto_delete = field_of(object, "auto_delete") == "true",
            .exclusive = field_of(object, "exclusive") == "true",
            .arguments = arguments_from(field_of(object, "arguments"))};
}

topology::Exchange exchange_of(Object const& object)
{
    return {.name = object.id.names.front(),
            .type = text_of(object, "type"),
            .durable = field_of(object, "durable") != "false",
            .auto_delete = field_of(object, "auto_delete") == "true",
            .internal = field_of(object, "internal") == "true",
            .arguments = arguments_from(field_of(object, "arguments"))};
}

topology::Binding binding_of(Object const& object)
{
    auto const& names = object.id.names;
    return {.source = names[0],
            .destination = {names[1] == "queue" ? topology::Kind::queue : topology::Kind::exchange, names[2]},
            .routing_key = names[3],
            .arguments = arguments_from(names[4]),
            .properties_key = text_of(object, "properties_key")};
}

topology::Object name_of(Identity const& id)
{
    return {id.kind == Kind::queue ? topology::Kind::queue : topology::Kind::exchange, id.names.front()};
}

Object object_of(topology::Queue const& queue, std::string const& vhost)
{
    auto arguments = queue.arguments;
    arguments.erase("x-queue-type");
    return {.id = {.kind = Kind::queue, .vhost = vhost, .names = {queue.name}},
            .fields = {{"type", canonical(queue.type)},
                       {"durable", canonical(queue.durable)},
                       {"auto_delete", canonical(queue.auto_delete)},
                       {"exclusive", canonical(queue.exclusive)},
                       {"arguments", arguments_text(arguments)}}};
}

Object object_of(topology::Binding const& binding, std::string const& vhost)
{
    Object object{.id = {.kind = Kind::binding,
                         .vhost = vhost,
                         .names = {binding.source, std::string(to_string(binding.destination.kind)),
                                   binding.destination.name, binding.routing_key, arguments_text(binding.arguments)}}};
    if (!binding.arguments.empty()) {
        object.fields["properties_key"] = canonical(binding.properties_key);
    }
    return object;
}

void add_to(topology::Topology& topology, Object const& object)
{
    if (object.id.kind == Kind::queue) {
        topology.queues.push_back(queue_of(object));
    } else if (object.id.kind == Kind::exchange) {
        topology.exchanges.push_back(exchange_of(object));
    } else if (object.id.kind == Kind::binding) {
        topology.bindings.push_back(binding_of(object));
    }
}

void remove_from(topology::Topology& topology, std::vector<Identity> const& ids)
{
    topology::Object const nowhere{topology::Kind::queue, ""}; // removed bindings lead there, and go with it
    std::vector<topology::Object> objects{nowhere};
    std::set<Identity> bindings;
    for (auto const& id : ids) {
        if (id.kind == Kind::binding) {
            bindings.insert(id);
        } else if (id.kind == Kind::queue || id.kind == Kind::exchange) {
            objects.push_back(name_of(id));
        }
    }
    for (auto& binding : topology.bindings) {
        if (!bindings.empty() && bindings.contains(object_of(binding, topology.vhost).id)) {
            binding.destination = nowhere;
        }
    }
    topology::remove(topology, objects);
}

std::map<std::string, topology::Topology> topologies_of(Desired const& state, std::set<std::string> const& vhosts,
                                                        std::string const& version)
{
    std::map<std::string, topology::Topology> all;
    for (auto const& vhost : vhosts) {
        all[vhost] = {.version = version, .vhost = vhost};
    }
    for (auto const* const objects : {&state.objects, &state.unmanaged}) {
        for (auto const& object : *objects) {
            if (auto const found = all.find(object.id.vhost); found != all.end()) {
                add_to(found->second, object);
            }
        }
    }
    for (auto const& one : state.policies.policies) {
        if (auto const found = all.find(one.vhost); found != all.end()) {
            found->second.policies.push_back(one);
        }
    }
    return all;
}

std::set<Identity> auto_deleted(Desired const& state, std::set<Identity> const& deleted)
{
    std::map<std::string, std::vector<Identity>> by_vhost;
    for (auto const& id : deleted) {
        by_vhost[id.vhost].push_back(id);
    }
    std::set<Identity> gone;
    std::set<std::string> vhosts;
    for (auto const* const objects : {&state.objects, &state.unmanaged}) {
        for (auto const& object : *objects) {
            bool const matters = objects == &state.objects || (object.id.kind == Kind::exchange &&
                                                               management::is_site_object(object.id.names.front()));
            if (matters && object.id.kind == Kind::exchange && field_of(object, "auto_delete") == "true" &&
                by_vhost.contains(object.id.vhost) && !deleted.contains(object.id)) {
                gone.insert(object.id);
                vhosts.insert(object.id.vhost);
            }
        }
    }
    for (auto& [vhost, rest] : topologies_of(state, vhosts, {})) {
        remove_from(rest, by_vhost[vhost]);
        for (auto const& exchange : rest.exchanges) {
            gone.erase({.kind = Kind::exchange, .vhost = vhost, .names = {exchange.name}});
        }
    }
    return gone;
}

} // namespace rmqha::setup
