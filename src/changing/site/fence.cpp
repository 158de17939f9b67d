#include "site/fence.hpp"

#include "base/advice.hpp"
#include "base/broker_tool.hpp"
#include "base/json.hpp"
#include "base/process.hpp"
#include "base/units.hpp"
#include "flow/answers.hpp"
#include "flow/clients.hpp"
#include "management/fields.hpp"
#include "management/users.hpp"
#include "output/console.hpp"
#include "safety/observation.hpp"
#include "site/site.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace rmqha::site {
namespace {

std::vector<Permission> get_permissions(Site& site)
{
    auto const read = [](nlohmann::json const& one) {
        using management::text;
        return Permission{text(one, "vhost"), text(one, "user"), text(one, "configure"), text(one, "write"),
                          text(one, "read")};
    };
    constexpr std::array k_fields{"vhost", "user", "configure", "write", "read"};
    return site.api().value(
        management::complete_list_of<Permission>(site.api().get("/api/permissions"), k_fields, read),
        site.title() + ": permissions");
}

std::vector<management::User> get_users(Site& site)
{
    return site.api().get(management::path::k_users, management::read_users, site.title() + ": users");
}

std::string permission_title(Permission const& permission)
{
    return fmt::format(R"(permissions of "{}" in vhost "{}")", permission.user, permission.vhost);
}

void revoke(Site& site, Permission const& permission)
{
    site.send({.method = "DELETE",
               .path = management::path_of("/api/permissions", permission.vhost, permission.user),
               .repeatable = true},
              permission_title(permission));
}

/// Shovels and federation links on the broker itself have no socket, and are named after their process.
bool is_internal(flow::Connection const& connection)
{
    return connection.name.starts_with('<');
}

std::vector<flow::Connection> current_connections(Site& site, std::set<std::string> const& users)
{
    return flow::current_connections(site.api(), users, site.title() + ": connections");
}

template <typename Item>
std::set<std::string> users_of(std::vector<Item> const& items)
{
    std::set<std::string> users;
    std::ranges::transform(items, std::inserter(users, users.end()), &Item::user);
    return users;
}

std::vector<flow::Connection> named_connections(Site& site)
{
    return site.api().get(flow::k_connections_path, flow::read_connections, site.title() + ": connections");
}

/// The broker ends the channels at once, and then waits 30 s for a client that does not read its socket. A second
/// request ends that wait.
void close_connections(Site& site, std::vector<flow::Connection> connections)
{
    auto const& clock = site.session().clock;
    auto const end = clock.now() + std::chrono::seconds(60);
    for (auto next = clock.now(); !connections.empty();) {
        if (clock.now() > end) {
            base::fail(base::ExitCode::timeout, R"({}: connection "{}" of user "{}" does not close)", site.title(),
                       connections.front().name, connections.front().user);
        }
        if (clock.now() >= next) {
            site.session().console.progress(
                fmt::format("waiting for {} to close", base::counted(connections.size(), "connection")));
            for (auto const& connection : connections) {
                flow::close_connection(site.api(), connection);
            }
            next = clock.now() + std::chrono::seconds(1);
        }
        pause(site.session(), std::chrono::milliseconds(100));
        std::set<std::string> open;
        std::ranges::transform(current_connections(site, users_of(connections)), std::inserter(open, open.end()),
                               &flow::Connection::name);
        std::erase_if(connections, [&](flow::Connection const& one) { return !open.contains(one.name); });
    }
    site.session().console.clear_progress();
}

/// A channel caches its permissions, so revoking them does not stop a client that is connected.
void close_clients(Site& site, FenceScope const& scope, std::set<std::string> const& users)
{
    auto connections = current_connections(site, users);
    std::erase_if(connections,
                  [&](auto const& one) { return !scope.includes(one.vhost, one.user) || is_internal(one); });
    close_connections(site, std::move(connections));
}

/// Commands of rmqha that touch no message of an application, and the moves of a switch.
bool is_own_connection(flow::Connection const& connection)
{
    constexpr std::array k_commands{"rmqha site ", "rmqha monitor ", "rmqha failover ", "rmqha connect ",
                                    "rmqha setup "};
    return connection.given_name.ends_with(base::this_process()) ||
           std::ranges::any_of(k_commands,
                               [&](auto const* prefix) { return connection.given_name.starts_with(prefix); });
}

/// Only their names tell rmqha's connections from others with its login, and the statistics have those after a few
/// seconds. One that stays without a name is not known to be ours.
std::vector<flow::Connection> foreign_connections(Site& site, FenceScope const& scope,
                                                  std::set<std::string> const& users)
{
    auto const by_name = [](std::vector<flow::Connection> const& list) {
        std::map<std::string, flow::Connection> map;
        for (auto const& one : list) {
            map.emplace(one.name, one);
        }
        return map;
    };
    auto connections = current_connections(site, users);
    std::erase_if(connections, [&](auto const& one) {
        return !scope.vhosts.contains(one.vhost) || is_internal(one) || management::is_site_object(one.user);
    });
    for (auto const end = site.session().clock.now() + std::chrono::seconds(20);;) {
        auto const named = by_name(named_connections(site));
        std::erase_if(connections, [&](auto const& one) {
            return named.contains(one.name) && is_own_connection(named.at(one.name));
        });
        auto const may_be_ours = [&](auto const& one) {
            return scope.exempt.contains(one.user) && !named.contains(one.name);
        };
        if (std::ranges::none_of(connections, may_be_ours) || site.session().clock.now() > end) {
            return connections;
        }
        pause(site.session(), std::chrono::milliseconds(500));
        auto const open = by_name(current_connections(site, users));
        std::erase_if(connections, [&](auto const& one) { return !open.contains(one.name); });
    }
}

} // namespace

FenceScope fence_scope(Record const& record, Slot slot, std::string const& user)
{
    return {.vhosts = record.vhosts, .exempt = {record.members.at(slot).user, user}};
}

bool gives_access(Permission const& permission)
{
    auto const matches_names = [](std::string const& pattern) { return !pattern.empty() && pattern != "^$"; };
    return matches_names(permission.configure) || matches_names(permission.write) || matches_names(permission.read);
}

std::vector<Permission> permissions_in(setup::Desired const& definitions, FenceScope const& scope)
{
    std::vector<Permission> permissions;
    for (auto const& one : definitions.objects) {
        if (one.id.kind == setup::Kind::permission && scope.includes(one.id.vhost, one.id.names.front())) {
            permissions.push_back({one.id.vhost, one.id.names.front(), text_of(one, "configure"), text_of(one, "write"),
                                   text_of(one, "read")});
        }
    }
    return permissions;
}

std::set<std::string> accessible_vhosts(Site& site, std::set<std::string> const& vhosts)
{
    auto const matches_all = [](std::string const& pattern) {
        return pattern == ".*" || pattern == "^.*" || pattern == "^.*$";
    };
    std::set<std::string> accessible;
    for (auto const& one : get_permissions(site)) {
        if (one.user == site.user() && vhosts.contains(one.vhost) && matches_all(one.configure) &&
            matches_all(one.write) && matches_all(one.read)) {
            accessible.insert(one.vhost);
        }
    }
    return accessible;
}

std::vector<Permission> open_permissions(Site& site, FenceScope const& scope)
{
    auto permissions = get_permissions(site);
    std::erase_if(permissions,
                  [&](Permission const& one) { return !scope.includes(one.vhost, one.user) || !gives_access(one); });
    return permissions;
}

void grant(Site& site, Permission const& permission)
{
    nlohmann::json const body{
        {"configure", permission.configure}, {"write", permission.write}, {"read", permission.read}};
    site.send({.method = "PUT",
               .path = management::path_of("/api/permissions", permission.vhost, permission.user),
               .body = base::json_text(body)},
              permission_title(permission));
}

base::Advice grant_command(Permission const& permission)
{
    return base::tool_line({"rabbitmqctl", "set_permissions", "-p", permission.vhost},
                           {permission.user, permission.configure, permission.write, permission.read});
}

Permission all_permissions(std::string const& vhost, std::string const& user)
{
    return {vhost, user, ".*", ".*", ".*"};
}

void fence(Site& site, FenceScope const& scope)
{
    auto const open = open_permissions(site, scope);
    auto const users = open.empty() ? std::vector<management::User>{} : get_users(site);
    for (auto const& permission : open) {
        auto const user = std::ranges::find(users, permission.user, &management::User::name);
        if (user != users.end() && std::ranges::count(user->tags, "monitoring") > 0) {
            grant(site, {.vhost = permission.vhost, .user = permission.user});
        } else {
            revoke(site, permission);
        }
    }
    close_clients(site, scope, users_of(open));
    if (auto const left = open_permissions(site, scope); !left.empty()) {
        throw base::Error(base::ExitCode::partial,
                          fmt::format("{}: the {} were granted again", site.title(), permission_title(left.front())),
                          "Stop whatever applies definitions to this site.");
    }
    close_clients(site, scope, users_of(open)); // those that were logging in meanwhile
}

std::set<std::string> unfence(Site& site, FenceScope const& scope, Record const& record)
{
    auto const users = get_users(site);
    std::set<std::string> missing;
    std::set<Permission> granted;
    for (auto const& permission : record.permissions) {
        if (std::ranges::count(users, permission.user, &management::User::name) == 0) {
            missing.insert(permission.user);
        } else if (scope.includes(permission.vhost, permission.user)) {
            grant(site, permission);
            granted.insert(permission);
        }
    }
    auto const copied = copied_users(record);
    for (auto const& permission : get_permissions(site)) {
        if (granted.erase(permission) == 0 && scope.includes(permission.vhost, permission.user) &&
            copied.contains(permission.user) && !gives_access(permission)) {
            revoke(site, permission); // an empty one, which the standby had all along
        }
    }
    if (!granted.empty()) {
        base::fail(base::ExitCode::partial, "{}: the {} are not in force", site.title(),
                   permission_title(*granted.begin()));
    }
    return missing;
}

std::function<safety::Harms()> harms_of_fence(Site& site, FenceScope scope)
{
    return [&site, scope = std::move(scope)] {
        return safety::deletions_by_closing(
            site.session(), users_of(open_permissions(site, scope)),
            [&](flow::Connection const& one) { return scope.includes(one.vhost, one.user) && !is_internal(one); });
    };
}

Clients get_clients(Site& site, FenceScope const& scope)
{
    std::map<std::pair<std::string, std::string>, bool> access;
    std::set<std::string> users;
    for (auto const& one : get_permissions(site)) {
        access[{one.vhost, one.user}] = gives_access(one);
        if (scope.vhosts.contains(one.vhost) && !management::is_site_object(one.user)) {
            users.insert(one.user);
        }
    }
    Clients clients;
    for (auto const& one : foreign_connections(site, scope, users)) {
        auto const address = one.name.substr(0, one.name.find(" -> "));
        auto const text = fmt::format("{} as \"{}\"", address.substr(0, address.rfind(':')), one.user);
        auto const known = access.find({one.vhost, one.user});
        if (known == access.end() || scope.exempt.contains(one.user)) {
            clients.unfenceable.insert(text);
        }
        if (known == access.end() || known->second) {
            clients.with_access.insert(text);
        }
    }
    return clients;
}

void close_trimmers(Site& site)
{
    auto connections = named_connections(site);
    std::erase_if(connections, [](auto const& one) { return !one.given_name.starts_with("rmqha site run "); });
    close_connections(site, std::move(connections));
}

} // namespace rmqha::site
