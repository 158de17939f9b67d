#pragma once

#include "base/advice.hpp"
#include "safety/harms.hpp"
#include "setup/setup.hpp"
#include "site/record.hpp"

namespace rmqha::site {

class Site;

// A site is fenced when the applications' users have no permissions in the pair's vhosts, and no connections. That is
// stored with its data, so it lasts through restarts. Maintenance mode would close the port that the links need.

/// Whom a fence is about: everybody in these vhosts but the link users and the exempt ones.
struct FenceScope {
    std::set<std::string> vhosts;
    std::set<std::string> exempt;

    bool includes(std::string const& vhost, std::string const& user) const
    {
        return vhosts.contains(vhost) && !exempt.contains(user) && !management::is_site_object(user);
    }
};

/// Exempt are rmqha's logins: the one of the record, and `user`.
FenceScope fence_scope(Record const& record, Slot slot, std::string const& user);

/// False for the empty patterns that monitoring users have.
bool gives_access(Permission const& permission);

/// Those of a cluster's definitions that are within the scope, sorted. Pure.
std::vector<Permission> permissions_in(setup::Desired const& definitions, FenceScope const& scope);

/// Those of the vhosts that exist, and in which rmqha's login may do everything.
std::set<std::string> accessible_vhosts(Site& site, std::set<std::string> const& vhosts);

/// Those in force that are within the scope, and give access.
std::vector<Permission> open_permissions(Site& site, FenceScope const& scope);

void grant(Site& site, Permission const& permission);

/// The line with which an operator does the same on a node's host.
base::Advice grant_command(Permission const& permission);
Permission all_permissions(std::string const& vhost, std::string const& user);

/// Revokes the permissions, closes the connections, and returns once both are gone. Users with the tag monitoring keep
/// empty permissions. Throws Error.
void fence(Site& site, FenceScope const& scope);

/// What closing the connections of a fence costs their clients, each time that it is called. `site` must outlive it.
std::function<safety::Harms()> harms_of_fence(Site& site, FenceScope scope);

/// Gives the record's users its permissions and no others, and reads them back. Returns the users that the site does
/// not have. Throws Error.
std::set<std::string> unfence(Site& site, FenceScope const& scope, Record const& record);

/// Connections of applications, each in words: `10.0.0.7 as "shop"`.
struct Clients {
    std::set<std::string> with_access{};
    std::set<std::string> unfenceable{}; ///< they use rmqha's login, or have their permissions from LDAP or a token
};

Clients get_clients(Site& site, FenceScope const& scope);

/// Closes the connections in which `site run` holds copies.
void close_trimmers(Site& site);

} // namespace rmqha::site
