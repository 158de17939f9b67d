#pragma once

#include "management/types.hpp"
#include "policy/desired.hpp"

#include <string>
#include <vector>

namespace rmqha::session {
class Management;
}

namespace rmqha::policy {

/// Which policies the broker lets a user change.
struct Rights {
    bool is_policymaker = true;
    bool is_administrator = true;
    bool has_fixed_operator_policies = false; ///< management.restrictions.operator_policy_changes.disabled

    /// Why the user cannot set or delete a policy of this kind; empty if it can.
    std::string obstacle(PolicyKind kind) const;
};

/// Throws what session::Management throws.
Rights get_rights(session::Management& api);

/// Removes the operator policies that are not in the file, if the user cannot delete them: they belong to whoever runs
/// the broker. Returns them. Pure.
std::vector<Policy> set_aside_fixed(std::vector<Policy>& actual, Desired const& desired, Rights const& rights);

/// The note for --prune, of at least one such policy.
std::string fixed_policies_text(std::vector<Policy> const& fixed, Rights const& rights);

} // namespace rmqha::policy
