#include "topology/collect.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/own_queues.hpp"
#include "management/problem.hpp"
#include "management/request.hpp"
#include "policy/requests.hpp"
#include "session/management.hpp"
#include "topology/dead_letters.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <array>
#include <set>

namespace rmqha::topology {

namespace {

using nlohmann::json;

constexpr char const* k_totals = "?disable_stats=true&enable_queue_totals=true";

std::string depths_path(std::string const& vhost)
{
    return fmt::format("/api/queues/{}{}&columns=name,type,state,node,messages,messages_ready,messages_unacknowledged",
                       base::percent_encoded(vhost), k_totals);
}

Arguments arguments_in(json const& item)
{
    Arguments arguments;
    for (auto const& [name, value] : management::object_in(item, "arguments").items()) {
        arguments[name] = base::json_text(value);
    }
    return arguments;
}

/// A queue that does not run must not make its whole vhost unreadable.
bool lacks_arguments(json const& queue)
{
    return management::text(queue, "state") == "running" && !queue.contains("arguments");
}

Queue queue_in(json const& item)
{
    auto type = management::text(item, "type");
    if (type.empty()) {
        type = management::text(management::object_in(item, "arguments"), "x-queue-type");
    }
    return {.name = management::text(item, "name"),
            .type = type.empty() ? "classic" : type,
            .durable = management::truth(item, "durable") != false,
            .auto_delete = management::truth(item, "auto_delete") == true,
            .exclusive = management::truth(item, "exclusive") == true,
            .arguments = arguments_in(item)};
}

Exchange exchange_in(json const& item)
{
    return {.name = management::text(item, "name"),
            .type = management::text(item, "type"),
            .durable = management::truth(item, "durable") != false,
            .auto_delete = management::truth(item, "auto_delete") == true,
            .internal = management::truth(item, "internal") == true,
            .arguments = arguments_in(item)};
}

Binding binding_in(json const& item)
{
    auto const kind = management::text(item, "destination_type") == "exchange" ? Kind::exchange : Kind::queue;
    return {.source = management::text(item, "source"),
            .destination = {kind, management::text(item, "destination")},
            .routing_key = management::text(item, "routing_key"),
            .arguments = arguments_in(item),
            .properties_key = management::text(item, "properties_key")};
}

Depth depth_in(json const& item)
{
    return {.ready = management::number(item, "messages_ready"),
            .unacknowledged = management::number(item, "messages_unacknowledged"),
            .total = management::number(item, "messages"),
            .type = management::text(item, "type"),
            .state = management::text(item, "state"),
            .leader = management::text(item, "node")};
}

/// Null when there is no such queue.
json queue_object(session::Management& api, std::string const& path, std::string const& name)
{
    auto const subject = fmt::format("queue \"{}\"", name);
    auto object = api.find_json(path, subject);
    if (!object.is_null() && !management::has_name(object)) {
        api.fail(management::unreadable("a queue"), subject);
    }
    return object;
}

} // namespace

management::Answer<std::vector<Queue>> read_queues(http::Result const& result)
{
    bool have_arguments = true;
    auto answer = management::named_list_of<Queue>(result, [&](json const& item) {
        have_arguments = have_arguments && !lacks_arguments(item);
        return queue_in(item);
    });
    if (!have_arguments) {
        return management::unreadable("a list of queues with their arguments");
    }
    if (auto* const queues = std::get_if<std::vector<Queue>>(&answer)) {
        std::set<std::string> seen;
        std::erase_if(*queues, [&](Queue const& one) {
            return !seen.insert(one.name).second || (one.exclusive && management::is_lock_queue(one.name));
        });
    }
    return answer;
}

management::Answer<std::vector<Exchange>> read_exchanges(http::Result const& result)
{
    constexpr std::array k_fields{"name", "type", "durable", "auto_delete", "internal", "arguments"};
    return management::complete_list_of<Exchange>(result, k_fields, exchange_in);
}

management::Answer<std::vector<Binding>> read_bindings(http::Result const& result)
{
    constexpr std::array k_fields{"source", "destination", "destination_type", "routing_key", "arguments"};
    auto answer = management::complete_list_of<Binding>(result, k_fields, binding_in);
    if (auto* const bindings = std::get_if<std::vector<Binding>>(&answer)) {
        std::erase_if(*bindings, [](Binding const& one) { return one.source.empty(); });
    }
    return answer;
}

management::Answer<policy::Targets> read_targets(http::Result const& exchanges, http::Result const& bindings,
                                                 std::vector<management::PolicyQueue> const& queues,
                                                 Topology const& cluster)
{
    std::map<std::string, Topology> vhosts;
    for (auto const& queue : queues) {
        vhosts[queue.vhost].queues.push_back({.name = queue.name, .type = queue.type, .arguments = queue.arguments});
    }
    for (auto const& one : cluster.policies) {
        vhosts[one.vhost].policies.push_back(one);
    }
    auto problem = management::for_each_item(exchanges, [&](json const& item) {
        vhosts[management::text(item, "vhost")].exchanges.push_back(exchange_in(item));
    });
    auto const add_binding = [&](json const& item) {
        if (!management::text(item, "source").empty()) {
            vhosts[management::text(item, "vhost")].bindings.push_back(binding_in(item));
        }
    };
    problem = problem ? problem : management::for_each_item(bindings, add_binding);
    if (problem) {
        return *problem;
    }
    policy::Targets targets;
    for (auto& [name, vhost] : vhosts) {
        vhost.version = cluster.version;
        vhost.vhost = name;
        Model const model(std::move(vhost));
        for (auto const& queue : model.topology().queues) {
            if (auto const end = dead_end_of(model, queue)) {
                targets.dead_ends[{name, queue.name}] = *end;
            }
        }
        for (auto const& one : outranked_federations(model.policies(), model.topology().exchanges)) {
            targets.outranked[{name, one.policy}] = one;
        }
    }
    return targets;
}

Topology get_topology(session::Management& api, std::string const& vhost)
{
    auto const path = [&](char const* kind) {
        return fmt::format("/api/{}/{}?disable_stats=true", kind, base::percent_encoded(vhost));
    };
    Topology topology{.version = {}, .vhost = vhost};
    topology.policies = policy::get_policies(api, vhost);
    topology.version = api.get(management::path::k_overview, management::read_overview, "overview").version;
    topology.queues = api.get(path("queues"), read_queues, "queues");
    topology.exchanges = api.get(path("exchanges"), read_exchanges, "exchanges");
    topology.bindings = api.get(path("bindings"), read_bindings, "bindings");
    std::erase_if(topology.exchanges, [](Exchange const& one) { return management::is_relay(one.name); });
    std::erase_if(topology.bindings, [](Binding const& one) { return management::is_relay(one.source); });
    return topology;
}

std::optional<Queue> get_queue(session::Management& api, std::string const& vhost, std::string const& name)
{
    auto const object = queue_object(api, management::queue_path(vhost, name) + "?disable_stats=true", name);
    if (lacks_arguments(object)) {
        api.fail(management::unreadable("a queue with its arguments"), title_of({Kind::queue, name}));
    }
    return object.is_null() ? std::nullopt : std::optional(queue_in(object));
}

std::optional<Depth> get_depth(session::Management& api, std::string const& vhost, std::string const& name, Zero zero)
{
    std::optional<Depth> unlisted;
    if (management::has_address(name)) {
        auto depth = depth_in(queue_object(api, management::queue_path(vhost, name) + k_totals, name));
        // A node answers for a quorum queue from its own metrics, so with 0 unless it is the leader.
        if (depth.type == "quorum" && depth.total == 0U) {
            unlisted = Depth{.type = depth.type, .state = depth.state, .leader = depth.leader};
            if (zero == Zero::not_known) {
                return unlisted;
            }
        } else if (depth.total) {
            return depth;
        }
    }
    // The list asks each leader. Before RabbitMQ 3.13 only it has totals. It also has the queues that are not found
    // while their node is down.
    auto const depths = get_depths(api, vhost);
    auto const found = depths.find(name);
    return found == depths.end() ? unlisted : std::optional(found->second);
}

std::map<std::string, Depth> get_depths(session::Management& api, std::string const& vhost)
{
    std::map<std::string, Depth> depths;
    bool named = true;
    auto const problem = management::for_each_item(api.get(depths_path(vhost)), [&](json const& item) {
        named = named && management::has_name(item);
        auto const depth = depth_in(item);
        if (auto const [place, is_new] = depths.emplace(management::text(item, "name"), depth); !is_new) {
            place->second = depth.total > place->second.total ? depth : place->second;
            place->second.is_disputed = true;
        }
    });
    auto const is_missing = [](std::optional<management::Problem> const& one) {
        return one && one->kind == management::Problem::Kind::not_supported;
    };
    bool const is_gone = is_missing(problem) &&
                         is_missing(management::problem_in(api.get("/api/vhosts/" + base::percent_encoded(vhost))));
    if (!named || (problem && !is_gone)) {
        api.fail(problem.value_or(management::unreadable("a list of queues")),
                 fmt::format("queues of vhost \"{}\"", vhost));
    }
    return depths;
}

} // namespace rmqha::topology
