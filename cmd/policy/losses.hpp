#pragma once

#include "cmd/cli/differences.hpp"

#include "policy/losses.hpp"

#include <string>
#include <vector>

namespace rmqha::session {
class Management;
}

namespace rmqha::cmd {

// What changes of policies do to messages, and the question whether to go ahead.

struct PolicyConsent {
    bool allow_unknown = false;
};

struct PolicyConsequences {
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> obstacles{}; ///< those that need --accept, and lack it
    std::vector<policy::Loss> losses{};            ///< of the messages that the queues hold now
    std::string why_unknown{};                     ///< empty if the broker has reported them in time
};

/// Of these changes, made in this order. Throws what session::Management throws.
PolicyConsequences consequences_of(Context& context, session::Management& api,
                                   std::vector<policy::Change> const& changes, PolicyConsent const& consent);

/// A plan with its consequences. Pure.
std::string preview_page(policy::Plan plan, PolicyConsequences const& consequences, output::Layout const& layout);
nlohmann::ordered_json preview_json(policy::Plan plan, PolicyConsequences const& consequences);

/// For run_change(). Its first call judges `consequences`; a later one replaces them by what `recompute` gives, and
/// throws Error(no) if limits would drop more messages at once than was agreed to. `action` is empty unless policies
/// are deleted.
std::function<ChangePlan()> policy_planner(Context& context, std::string action, PolicyConsequences& consequences,
                                           std::function<PolicyConsequences()> recompute);

} // namespace rmqha::cmd
