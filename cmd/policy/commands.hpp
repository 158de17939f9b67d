#pragma once

#include "cmd/cli/command.hpp"
#include "session/management.hpp"

#include "policy/requests.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

struct PolicyConsent;

// What the subcommands of policy share.

void add_policy_show(Command policy);
void add_policy_apply(Command policy);
void add_policy_export(Command policy);
void add_policy_explain(Command policy);
void add_policy_set(Command policy);
void add_policy_set_ha(Command policy);

inline constexpr char const* k_unknown_key_hint = "Add --allow-unknown for keys of plugins.";

/// Makes the policy so, unless it is, and tells it, with what that replaced; with --dry-run shows what it would do.
ExitStatus put_policy(Context& context, session::Management& api, policy::Policy const& wanted,
                      PolicyConsent const& consent);

} // namespace rmqha::cmd
