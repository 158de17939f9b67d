#include "setup/state.hpp"

#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"

#include <nlohmann/json.hpp>

#include <set>

namespace rmqha::setup {

namespace {

using nlohmann::json;

constexpr char const* k_definitions = "/api/definitions";
constexpr char const* k_vhosts = "/api/vhosts?columns=name,description,tags,default_queue_type";
constexpr char const* k_exchanges =
    "/api/exchanges?disable_stats=true&columns=name,vhost,type,durable,auto_delete,internal,arguments";
constexpr char const* k_queues = "/api/queues?columns=vhost,name,messages,consumers";
constexpr char const* k_connections = "/api/connections?columns=vhost,user";
constexpr char const* k_plugins = "/api/nodes?columns=enabled_plugins";
constexpr char const* k_exchange_types = "/api/overview?columns=exchange_types.name";
constexpr base::milliseconds k_patience = std::chrono::seconds(10);

std::string body_of(session::Management& api, std::string const& path, std::string const& subject)
{
    auto result = api.get(path);
    if (auto const problem = management::problem_in(result)) {
        api.fail(*problem, subject);
    }
    return std::move(std::get<http::Response>(result).body);
}

/// Definitions with this one list.
setup::Setup list_of(std::string const& version, char const* list, json items)
{
    json const root{{"rabbitmq_version", version}, {list, std::move(items)}};
    return parse_setup(base::json_text(root), {.path = list});
}

/// Definitions leave them out.
setup::Setup internal_exchanges(session::Management& api, std::string const& version)
{
    auto list = json::array();
    auto const problem = management::for_each_item(api.get(k_exchanges), [&list](json const& exchange) {
        if (management::truth(exchange, "internal") == true) {
            list.push_back(exchange);
        }
    });
    if (problem) {
        api.fail(*problem, "exchanges");
    }
    return list_of(version, "exchanges", std::move(list));
}

bool has_descriptions(Setup const& state)
{
    return std::ranges::any_of(state.objects, [](Wanted const& wanted) {
        return wanted.object.id.kind == Kind::vhost && wanted.object.fields.contains("description");
    });
}

} // namespace

ClusterState get_setup(session::Management& api)
{
    ClusterState state{.setup = {}, .version = {}, .definitions = body_of(api, k_definitions, "definitions")};
    auto const root = base::parsed_json<json>(state.definitions);
    state.version = management::text(root, "rabbitmq_version");
    auto read = parse_setup(state.definitions, {.path = "definitions of the cluster"});
    if (!has_descriptions(read)) {
        // Those of RabbitMQ 3 have only the names of vhosts.
        add(read, list_of(state.version, "vhosts", base::parsed_json<json>(body_of(api, k_vhosts, "vhosts"))));
    }
    add(read, internal_exchanges(api, state.version));
    state.setup = without_plugins(expanded(read, {}));
    for (auto& object : state.setup.objects) {
        if (object.id.kind == Kind::vhost) {
            object.fields.emplace("limits", "{}"); // only those that have some say so
        }
    }
    return state;
}

/// A node reports its plugins some seconds after its start, and exchange types at once.
setup::Abilities get_abilities(session::Management& api)
{
    Abilities abilities;
    management::for_each_item(api.get(k_plugins, k_patience), [&abilities](json const& node) {
        if (auto const enabled = management::texts(node, "enabled_plugins")) {
            abilities.plugins.insert(enabled->begin(), enabled->end());
        }
    });
    auto const answer = api.get(k_exchange_types, k_patience);
    if (auto const* const response = std::get_if<http::Response>(&answer)) {
        auto const overview = base::parsed_json<json>(response->body);
        if (auto const* const types = management::member(overview, "exchange_types"); types && types->is_array()) {
            for (json const& type : *types) {
                abilities.exchange_types.insert(management::text(type, "name"));
            }
        }
    }
    return abilities;
}

setup::Usage get_usage(session::Management& api)
{
    Usage usage;
    Usage::Queues queues;
    if (!management::for_each_item(api.get(k_queues, k_patience), [&queues](json const& queue) {
            queues[{management::text(queue, "vhost"), management::text(queue, "name")}] = {
                .messages = management::number(queue, "messages"), .consumers = management::number(queue, "consumers")};
        })) {
        usage.queues = std::move(queues);
    }
    Usage::Counts by_vhost;
    Usage::Counts by_user;
    if (!management::for_each_item(api.get(k_connections, k_patience), [&](json const& connection) {
            ++by_vhost[management::text(connection, "vhost")];
            ++by_user[management::text(connection, "user")];
        })) {
        usage.by_vhost = std::move(by_vhost);
        usage.by_user = std::move(by_user);
    }
    return usage;
}

setup::BindingKeys get_binding_keys(session::Management& api, Plan const& plan)
{
    std::set<std::string> paths;
    for (auto const& change : plan.changes) {
        auto const& id = change.before.id;
        if (change.action == Action::remove && id.kind == Kind::binding && id.names.back() != "{}") {
            paths.insert(bindings_path(id));
        }
    }
    BindingKeys keys;
    for (auto const& path : paths) {
        auto const problem = management::for_each_item(api.get(path), [&](json const& binding) {
            auto const* const arguments = management::member(binding, "arguments");
            keys[{.kind = Kind::binding,
                  .vhost = management::text(binding, "vhost"),
                  .names = {management::text(binding, "source"), management::text(binding, "destination_type"),
                            management::text(binding, "destination"), management::text(binding, "routing_key"),
                            arguments == nullptr ? "{}" : canonical(*arguments)}}] =
                management::text(binding, "properties_key");
        });
        // RabbitMQ fails here when a binding with arguments has a "~" in its key: then it stays, and is reported.
        if (problem && problem->kind != management::Problem::Kind::failed) {
            api.fail(*problem, "bindings");
        }
    }
    return keys;
}

} // namespace rmqha::setup
