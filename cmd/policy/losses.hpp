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

/// What the user has accepted beforehand.
struct PolicyConsent {
    Accepted accepted;
    bool allow_unknown = false;
};

struct PolicyConsequences {
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> obstacles{}; ///< those that are unknown, and not accepted
    std::vector<policy::Loss> losses{};            ///< of the messages that the queues hold now
    bool known = true;                             ///< false: the broker did not say in time
    std::vector<policy::Loss> limits{};            ///< from which the losses were counted
};

/// Of these changes, made in this order. Throws what session::Management throws.
PolicyConsequences consequences_of(Context& context, session::Management& api,
                                   std::vector<policy::Change> const& changes, PolicyConsent const& consent);

/// A plan with its consequences. Pure.
std::string preview_page(policy::Plan plan, PolicyConsequences const& consequences, output::Layout const& layout);
nlohmann::ordered_json preview_json(policy::Plan plan, PolicyConsequences const& consequences);

/// passes_gate(), with the messages that limits drop at once. Throws Error(no) if these have become more meanwhile.
bool is_agreed(Context& context, std::string const& action, PolicyConsequences const& consequences);
bool is_agreed(Context& context, std::string const& action, std::vector<policy::Loss> const& losses);

} // namespace rmqha::cmd
