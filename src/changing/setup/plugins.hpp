#pragma once

#include "setup/plan.hpp"

#include <set>
#include <string>
#include <vector>

namespace rmqha::setup {

/// What plugins give a broker. Empty: not told, as none has neither.
struct Abilities {
    std::set<std::string> plugins{}; ///< enabled on a node that runs; what these bring with them may be missing
    std::set<std::string> exchange_types{};
    bool has_fixed_operator_policies = false;
};

/// Takes out of the plans what the broker refuses without a plugin, and names the plugin among the obstacles.
void refuse_without_plugins(Plan& plan, std::vector<policy::Change>& policies, Abilities const& abilities);

} // namespace rmqha::setup
