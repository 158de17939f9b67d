#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/cli/only_vhosts.hpp"
#include "cmd/policy/losses.hpp"

#include "policy/desired.hpp"
#include "policy/plan.hpp"
#include "policy/rights.hpp"
#include "session/management.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// The file that `policy plan` and `policy apply` are about.
struct PolicyFileOptions {
    std::string file;
    bool prune = false;
    PolicyConsent consent;
    OnlyVhosts vhosts{};
};

/// A file against what is there.
struct PolicyComparison {
    policy::Desired desired;
    std::vector<policy::Policy> actual; ///< of the vhosts that the file speaks for
    policy::Plan plan;
    std::vector<policy::Policy> not_in_file;
    std::vector<policy::Policy> kept; ///< what the broker would take back, once the plan is carried out
    PolicyConsequences consequences{};
    policy::Rights rights{}; ///< only asked for if something differs
    std::size_t skipped = 0; ///< changes of operator policies that the user cannot make

    /// Whether the plan leaves out a part of the file.
    bool is_partial() const { return skipped > 0 || !desired.missing_vhosts.empty(); }
};

/// Throws Error(data) for a file that cannot be read.
policy::DesiredState read_policy_file(Context& context, PolicyFileOptions const& options);

/// Warns of what the file leaves out or cannot be about.
PolicyComparison compare_policies(Context& context, session::Management& api, PolicyFileOptions const& options,
                                  policy::DesiredState const& state);

/// Throws Error(unavailable) when the policies are not as compared any more: a question may have stood for long.
void refuse_if_changed(session::Management& api, PolicyComparison const& compared);

void show_comparison(Context& context, PolicyComparison const& compared);

} // namespace rmqha::cmd
