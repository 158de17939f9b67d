#pragma once

#include "policy/effective.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace rmqha::policy {

/// Which value counts when a queue was declared with a key and a policy has it too.
enum class Precedence { queue, policy, lower };

/// By type of queue and version. Source: args_policy_lookup() and its callers in 3.8.9, 3.10.8, 4.0.5 and 4.3.6.
Precedence precedence_of(std::string_view key, std::string_view queue_type, Rules const& rules);

/// What counts at a queue of one key, as JSON text: its own argument or the policies'. `policies` is what those have in
/// force together. Nothing when neither has the key.
std::optional<std::string> value_at(PolicyQueue const& queue, PolicyDefinition const& policies, std::string const& key,
                                    Rules const& rules);

} // namespace rmqha::policy
