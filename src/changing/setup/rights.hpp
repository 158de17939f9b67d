#pragma once

#include "setup/plan.hpp"

#include <map>
#include <optional>

// What a user may do depends on its permissions and on its topic permissions, which take separate requests. Where a
// plan touches both, neither order is safe in general: for a moment the user could do more than before or after.
namespace rmqha::setup {

/// The permissions of one user in one vhost, while its topic permissions there change.
struct PermissionTransition {
    std::optional<Object> interim{}; ///< set first: allows only what is allowed both before and after
    std::optional<Object> last{};    ///< set once the topic permissions are as they shall be
    bool is_new = false;             ///< `last` is a change of the plan, and not what the user had
};

/// By the identity of the permissions. Those of `own_user`, an administrator, are left out. Pure.
std::map<Identity, PermissionTransition> permission_transitions(Plan const& plan, Desired const& actual,
                                                                std::string const& own_user);

/// Whether these are interim permissions, which an interrupted run has left.
bool is_interim(Object const& permission);

/// The permissions that a topic permission restricts.
Identity permission_of(Identity const& topic_permission);

} // namespace rmqha::setup
