#pragma once

#include "policy/rights.hpp"
#include "session/management.hpp"
#include "setup/plan.hpp"
#include "setup/plugins.hpp"
#include "setup/selector.hpp"

#include <set>
#include <string>

namespace rmqha::setup {

/// For a plan; what changes a cluster gets time of its own for each request.
inline constexpr base::milliseconds k_setup_time = std::chrono::minutes(1);

/// The part of a cluster that a change of one object depends on. All users are part of it.
struct Scope {
    std::optional<std::string> vhost{}; ///< with its permissions, limits, policies and parameters
    bool has_routing = false;           ///< and its exchanges, queues and bindings
};

/// Nothing for parameters, which may restart the links of any vhost. Pure.
std::optional<Scope> scope_of(Selector const& selector);

/// What a cluster is set up with.
struct ClusterState {
    Desired setup{};
    std::string version{};
    std::string id{};             ///< its internal_cluster_id, or empty; for a tenant, it names the user too
    Abilities abilities{};        ///< for plans only, see get_abilities()
    std::optional<Scope> scope{}; ///< nothing: it is complete
    std::optional<management::Whoami> tenant{}; ///< who has read it, unless an administrator: see tenant.hpp
};

/// Takes the tag administrator.
ClusterState get_setup(
    session::Management& api, policy::Checkpoint const& checkpoint = [] {});

/// The same for a scope; but all of it without one, when the broker fails to export the vhost, and while an earlier
/// replacement has left objects missing.
ClusterState get_setup(session::Management& api, std::optional<Scope> const& scope,
                       policy::Checkpoint const& checkpoint);

/// As much of the scope as the user of `api` may see.
ClusterState get_visible_setup(session::Management& api, management::Whoami const& user,
                               std::optional<Scope> const& scope, policy::Checkpoint const& checkpoint);

/// What a cluster has, from its complete definitions. Pure.
Desired cluster_setup(Setup const& definitions);

/// Adds what definitions leave out, in those of these vhosts that exist: exclusive queues with their bindings, and the
/// properties_key of each binding with arguments.
void add_clients(session::Session& session, session::Management& api, ClusterState& state,
                 std::set<std::string> const& vhosts);

/// Prepares a state for a file: its bindings can be made again exactly, and a warning names those that cannot. The
/// command is then incomplete.
ClusterState with_exact_bindings(session::Session& session, session::Management& api, ClusterState state);
/// The same of get_setup(), but it only warns: a plan objects to such a binding if it has to make it.
ClusterState get_exact_setup(session::Session& session, session::Management& api);

/// Of a state with its abilities. Pure.
policy::Rights policy_rights(ClusterState const& state);

/// What its nodes can take; what is not known is left out.
Abilities get_abilities(session::Management& api);

struct UsageQuery {
    bool consumers = true;
    bool connections = true;
    std::optional<std::string> vhost{}; ///< of the consumers; nothing: all
};
/// Clients, to say what deletions would hit; what is not known is left out.
Usage get_usage(session::Management& api, UsageQuery const& query = {});

} // namespace rmqha::setup
