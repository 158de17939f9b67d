#pragma once

#include "output/layout.hpp"
#include "output/list.hpp"
#include "policy/explanation.hpp"
#include "policy/lint.hpp"
#include "policy/plan.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace rmqha::cmd {

/// A value without the quotes that JSON has around a string.
std::string plain_value(std::string const& json);
/// A definition in one line: "max-length 100, overflow reject-publish".
std::string line_of(policy::PolicyDefinition const& definition);
/// A priority as it was written: 5, not 5.0.
std::string priority_text(double priority);

/// What differs between two policies: "-ha-mode all, max-length 10 -> 20, priority 5 -> 0".
std::string differences_text(policy::Policy const& before, policy::Policy const& after);

/// The words of the command that makes this policy, but for those that name the cluster and the vhost.
std::vector<std::string> set_command(policy::Policy const& policy);

/// A table of policies, one per line.
output::List policy_list(std::vector<policy::Policy> const& policies);
/// Everything of one policy.
std::string policy_page(policy::Policy const& policy);
/// The keys in force at a queue, each with its origin.
std::string settings_table(policy::Explanation const& explanation, output::Layout const& layout);
/// What is in force at a queue, where from, and what became of every policy.
std::string explanation_page(policy::Explanation const& explanation, output::Layout const& layout);
std::string lint_page(std::vector<policy::LintFinding> const& findings, std::optional<std::string> const& only_vhost);
/// What would be done, and what it does to the queues.
std::string plan_page(policy::Plan const& plan, output::Layout const& layout);

nlohmann::ordered_json policy_json(policy::Policy const& policy);
nlohmann::ordered_json effective_json(policy::Effective const& effective);
nlohmann::ordered_json definition_json(policy::PolicyDefinition const& definition);
nlohmann::ordered_json explanation_json(policy::Explanation const& explanation);
nlohmann::ordered_json lint_json(std::vector<policy::LintFinding> const& findings);
nlohmann::ordered_json plan_json(policy::Plan const& plan);

} // namespace rmqha::cmd
