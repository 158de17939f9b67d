#pragma once

#include "setup/plan.hpp"
#include "setup/state.hpp"

// A tenant is a user without the tag administrator. It cannot export or import definitions, but the management API
// lists and changes the objects of its vhosts one by one.
namespace rmqha::setup {

/// Whether the management API lists objects of this kind to the user.
bool may_read(management::Whoami const& user, Kind kind);
/// Whether it lets the user change them.
bool may_change(management::Whoami const& user, Kind kind);

/// What a tenant sees: the vhosts in which it has a permission, and their objects of the kinds that it may read.
ClusterState get_tenant_setup(session::Management& api, management::Whoami const& user,
                              std::optional<Scope> const& scope, policy::Checkpoint const& checkpoint);

/// Throws Error(denied), which names the tag, unless `is_allowed`.
void require_tag(bool is_allowed, std::string const& job, Kind kind);

/// Throws Error(denied) if the state is a tenant's, and lacks one of the vhosts.
void require_visible(std::set<std::string> const& vhosts, Desired const& state);

/// "users, permissions, topic permissions, other vhosts". Pure.
std::string hidden_text(Desired const& state);

/// Removes what the tenant of `actual` cannot compare, and returns one obstacle for each such kind or vhost. Pure.
std::vector<Obstacle> leave_out_hidden(Desired& desired, ClusterState const& actual, PlanOptions const& options);

/// Turns the changes that the user may not make into obstacles. Pure.
void refuse_without_rights(Plan& plan, management::Whoami const& user);

} // namespace rmqha::setup
