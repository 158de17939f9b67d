#include "setup/state.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "management/fields.hpp"
#include "management/problem.hpp"
#include "output/console.hpp"
#include "policy/requests.hpp"
#include "release/features.hpp"
#include "setup/binding_types.hpp"
#include "setup/form.hpp"
#include "setup/ownership.hpp"
#include "setup/pending.hpp"
#include "setup/tenant.hpp"
#include "setup/topologies.hpp"
#include "topology/collect.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::setup {

namespace {

using nlohmann::json;

constexpr char const* k_definitions = "/api/definitions";
constexpr char const* k_vhosts = "/api/vhosts?columns=name,description,tags,default_queue_type";
constexpr char const* k_exchanges =
    "/api/exchanges?disable_stats=true&columns=name,vhost,type,durable,auto_delete,internal,arguments";
constexpr char const* k_queues = "/api/queues?columns=vhost,name,consumers";
constexpr char const* k_connections = "/api/connections?columns=vhost,user";
constexpr char const* k_plugins = "/api/nodes?columns=enabled_plugins";
constexpr char const* k_exchange_types = "/api/overview?columns=exchange_types.name,is_op_policy_updating_enabled";
constexpr base::milliseconds k_patience = std::chrono::seconds(10);

std::string list_path(std::string path, std::optional<std::string> const& vhost)
{
    return vhost ? path.insert(path.find('?'), "/" + base::percent_encoded(*vhost)) : path;
}

/// Definitions with this one list.
Setup list_of(std::string const& version, char const* list, json items)
{
    json const root{{"rabbitmq_version", version}, {list, std::move(items)}};
    return parse_setup(base::json_text(root), {.path = list, .of_cluster = true});
}

/// Definitions leave them out.
Setup internal_exchanges(session::Management& api, std::string const& version,
                         std::optional<std::string> const& vhost = {})
{
    auto list = json::array();
    auto const problem =
        management::for_each_item(api.get(list_path(k_exchanges, vhost)), [&list](json const& exchange) {
            if (management::truth(exchange, "internal") == true) {
                list.push_back(exchange);
            }
        });
    if (problem) {
        api.fail(*problem, "exchanges");
    }
    return list_of(version, "exchanges", std::move(list));
}

bool has_vhost_field(Setup const& state, char const* field)
{
    return std::ranges::any_of(state.objects, [field](Wanted const& wanted) {
        return wanted.object.id.kind == Kind::vhost && wanted.object.fields.contains(field);
    });
}

/// Of one vhost. What is not in the state goes into `found`, if it is a client's.
void read_clients(session::Management& api, ClusterState& cluster, std::string const& vhost, std::vector<Object>& found)
{
    auto& state = cluster.setup;
    auto const path = [&vhost](char const* list) {
        return fmt::format("/api/{}/{}?disable_stats=true", list, base::percent_encoded(vhost));
    };
    std::set<std::string> exclusive;
    for (auto const& queue : api.get(path("queues"), topology::read_queues, "queues")) {
        if (queue.exclusive) {
            exclusive.insert(queue.name);
            found.push_back(object_of(queue, vhost));
        }
    }
    auto answer = topology::read_bindings(api.get(path("bindings")));
    // The list fails on a binding with arguments that has a "~" in its key. The definitions of RabbitMQ 4.3 have all
    // bindings, so only their properties_key stays unknown.
    if (auto const* const problem = management::problem_of(answer);
        problem != nullptr && problem->kind == management::Problem::Kind::failed &&
        release::has(cluster.version, release::Feature::complete_bindings_export)) {
        return;
    }
    for (auto const& binding : api.value(std::move(answer), "bindings")) {
        bool const is_clients =
            binding.destination.kind == topology::Kind::queue && exclusive.contains(binding.destination.name);
        if (binding.arguments.empty() && !is_clients) {
            continue;
        }
        auto object = object_of(binding, vhost);
        auto* known = find_object(state.objects, object.id);
        known = known != nullptr ? known : find_object(state.unmanaged, object.id);
        if (known != nullptr) {
            known->fields = std::move(object.fields);
        } else if (is_clients) {
            found.push_back(std::move(object));
        }
    }
}

/// With the keys that definitions have. Source: rw_state() in rabbit_mgmt_wm_definitions.erl.
json with_keys(json const& items, std::initializer_list<char const*> keys)
{
    auto list = json::array();
    for (auto const& item : items) {
        auto& entry = list.emplace_back(json::object());
        for (auto const* const key : keys) {
            if (item.contains(key)) {
                entry[key] = item.at(key);
            }
        }
    }
    return list;
}

/// Adds to definitions. Returns false if there is no such vhost.
bool add_vhost(session::Management& api, Scope const& scope, json& root)
{
    auto const& name = scope.vhost.value();
    auto const within = base::percent_encoded(name);
    auto const vhost = api.find_json(fmt::format("/api/vhosts/{}?disable_stats=true", within), "vhost");
    if (vhost.is_null()) {
        return false;
    }
    root["vhosts"] = with_keys(json::array({vhost}), {"name", "description", "tags", "default_queue_type", "metadata"});
    root["permissions"] = api.get_json(fmt::format("/api/vhosts/{}/permissions", within), "permissions");
    root["topic_permissions"] = api.get_json(fmt::format("/api/vhosts/{}/topic-permissions", within), "permissions");
    root["policies"] = api.get_json("/api/policies/" + within, "policies");
    auto& parameters = root["parameters"] = json::array();
    for (auto const& one : api.get_json("/api/parameters", "parameters")) {
        if (management::text(one, "vhost") == name) {
            parameters.push_back(one);
        }
    }
    if (scope.has_routing) {
        auto const exported = api.get_json(fmt::format("{}/{}", k_definitions, within), "definitions");
        for (auto const* const list : {"exchanges", "queues", "bindings"}) {
            if (!exported.contains(list)) {
                api.fail(management::unreadable("definitions with queues, exchanges and bindings"), "definitions");
            }
            for (auto& one : root[list] = exported.at(list)) {
                one["vhost"] = name;
            }
        }
    }
    return true;
}

/// Returns a warning for each binding that cannot be made again exactly.
std::vector<std::string> make_bindings_exact(session::Session& session, session::Management& api, ClusterState& state)
{
    std::set<std::string> vhosts;
    for (auto const& object : state.setup.objects) {
        if (has_arguments(object.id)) {
            vhosts.insert(object.id.vhost);
        }
    }
    add_clients(session, api, state, vhosts);
    std::vector<std::string> problems;
    for (auto const& id : drop_needless_keys(state.setup)) {
        problems.push_back(title_of(id) + ": cannot tell the types of the arguments; a binding made from this file may "
                                          "match other messages");
    }
    return problems;
}

} // namespace

ClusterState get_setup(session::Management& api, std::optional<Scope> const& scope,
                       policy::Checkpoint const& checkpoint)
{
    if (!scope || (scope->vhost && !management::has_address(*scope->vhost))) {
        return get_setup(api, checkpoint);
    }
    json root{{"users", with_keys(api.get_json("/api/users", "users"),
                                  {"name", "password_hash", "hashing_algorithm", "tags", "limits"})}};
    if (!scope->vhost &&
        !std::ranges::all_of(root["users"], [](json const& one) { return one.contains("password_hash"); })) {
        return get_setup(api, checkpoint); // only the definitions have the hashes
    }
    ClusterState state{.version = api.get(management::path::k_overview, management::read_overview, "overview").version,
                       .id = api.get(management::path::k_cluster_id, management::read_cluster_id, "cluster ID"),
                       .scope = scope};
    root["rabbitmq_version"] = state.version;
    bool has_vhost = false;
    try {
        if (!read_pending(state).empty()) {
            return get_setup(api, checkpoint);
        }
        has_vhost = scope->vhost && add_vhost(api, *scope, root);
    } catch (session::RequestCrashed const&) { // see read_clients()
        return get_setup(api, checkpoint);
    }
    auto read = parse_setup(
        base::json_text(root),
        {.path = "definitions of the cluster", .of_cluster = true, .is_answer = true, .checkpoint = checkpoint});
    if (has_vhost && scope->has_routing) {
        add(read, internal_exchanges(api, state.version, scope->vhost));
    } else if (scope->vhost && !has_vhost) { // for names that are like it
        add(read, list_of(state.version, "vhosts", api.get_json(k_vhosts, "vhosts")));
    }
    state.setup = cluster_setup(read);
    return state;
}

ClusterState get_setup(session::Management& api, policy::Checkpoint const& checkpoint)
{
    auto const body = api.get_text(k_definitions, "definitions");
    for (auto const* const list :
         {"users", "permissions", "parameters", "policies", "exchanges", "queues", "bindings"}) {
        if (!body.contains(fmt::format(R"("{}")", list)) && body.contains(R"("vhosts")")) {
            api.fail(management::unreadable(fmt::format("definitions with a list of {}", list)), "definitions");
        }
    }
    auto read = parse_setup(
        body, {.path = "definitions of the cluster", .of_cluster = true, .is_answer = true, .checkpoint = checkpoint});
    // The definitions of RabbitMQ 4.3 do not include the cluster's ID.
    ClusterState state{.version = read.version,
                       .id = api.get(management::path::k_cluster_id, management::read_cluster_id, "cluster ID")};
    if (!has_vhost_field(read, "description") || !has_vhost_field(read, "default_queue_type")) {
        // Those of RabbitMQ 3 have only the names of vhosts.
        add(read, list_of(state.version, "vhosts", api.get_json(k_vhosts, "vhosts")));
    }
    add(read, internal_exchanges(api, state.version));
    state.setup = cluster_setup(read);
    checkpoint();
    return state;
}

std::optional<Scope> scope_of(Selector const& selector)
{
    switch (auto const kind = selector.kind.kind) {
    case Kind::parameter:
    case Kind::global_parameter:
        return std::nullopt;
    case Kind::user:
        return Scope{};
    case Kind::vhost:
        // Its default queue type concerns its queues.
        return Scope{.vhost = selector.name, .has_routing = !selector.kind.is_limits};
    default:
        return Scope{.vhost = selector.vhost, .has_routing = is_routing(kind)};
    }
}

ClusterState get_visible_setup(session::Management& api, management::Whoami const& user,
                               std::optional<Scope> const& scope, policy::Checkpoint const& checkpoint)
{
    return user.is_administrator() ? get_setup(api, scope, checkpoint) : get_tenant_setup(api, user, scope, checkpoint);
}

Desired cluster_setup(Setup const& definitions)
{
    auto setup = expanded(definitions, {});
    set_aside_unmanaged(setup, Listing::complete);
    for (auto& object : setup.objects) {
        if (object.id.kind == Kind::vhost) { // the broker lists limits only for the vhosts that have some
            object.fields.emplace("limits", "{}");
        }
    }
    return setup;
}

void add_clients(session::Session& session, session::Management& api, ClusterState& state,
                 std::set<std::string> const& vhosts)
{
    std::vector<Object> found;
    for (auto const& vhost : vhosts) {
        if (find_object(state.setup.objects, {.kind = Kind::vhost, .vhost = vhost}) != nullptr) {
            api.allow(session, k_setup_time);
            read_clients(api, state, vhost, found);
        }
    }
    auto& unmanaged = state.setup.unmanaged;
    std::ranges::move(found, std::back_inserter(unmanaged));
    std::ranges::sort(unmanaged, {}, &Object::id);
}

ClusterState get_exact_setup(session::Session& session, session::Management& api)
{
    auto state = get_setup(api, policy::checkpoint_of(session, api));
    for (auto const& problem : make_bindings_exact(session, api, state)) {
        session.console.warn(problem);
    }
    return state;
}

ClusterState with_exact_bindings(session::Session& session, session::Management& api, ClusterState state)
{
    for (auto const& problem : make_bindings_exact(session, api, state)) {
        session.console.warn_incomplete(problem);
    }
    return state;
}

policy::Rights policy_rights(ClusterState const& state)
{
    return {.is_policymaker = !state.tenant || state.tenant->is_policymaker(),
            .is_administrator = !state.tenant,
            .has_fixed_operator_policies = state.abilities.has_fixed_operator_policies};
}

/// A node reports its plugins some seconds after its start, and exchange types at once.
Abilities get_abilities(session::Management& api)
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
        abilities.has_fixed_operator_policies = management::truth(overview, "is_op_policy_updating_enabled") == false;
        if (auto const* const types = management::member(overview, "exchange_types"); types && types->is_array()) {
            for (json const& type : *types) {
                abilities.exchange_types.insert(management::text(type, "name"));
            }
        }
    }
    return abilities;
}

Usage get_usage(session::Management& api, UsageQuery const& query)
{
    Usage usage;
    Usage::Queues queues;
    if (query.consumers &&
        !management::for_each_item(api.get(list_path(k_queues, query.vhost), k_patience), [&queues](json const& queue) {
            queues[{management::text(queue, "vhost"), management::text(queue, "name")}] =
                management::number(queue, "consumers");
        })) {
        usage.consumers = std::move(queues);
    }
    Usage::Counts by_vhost;
    Usage::Counts by_user;
    Usage::Queues by_login;
    if (query.connections &&
        !management::for_each_item(api.get(k_connections, k_patience), [&](json const& connection) {
            ++by_vhost[management::text(connection, "vhost")];
            ++by_user[management::text(connection, "user")];
            auto& login = by_login[{management::text(connection, "vhost"), management::text(connection, "user")}];
            login = login.value_or(0) + 1;
        })) {
        usage.by_vhost = std::move(by_vhost);
        usage.by_user = std::move(by_user);
        usage.by_login = std::move(by_login);
    }
    return usage;
}

} // namespace rmqha::setup
