#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/cli/differences.hpp"

#include "setup/comparison.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// What plan, apply and restore have found out before they change anything.
struct SetupRun {
    setup::ClusterState actual;
    setup::PlanOptions options;
    std::optional<setup::Scope> scope{}; ///< of `actual`
    setup::SetupComparison compared{};
    std::vector<std::string> notes{};
    bool is_restore = false; ///< which has no --prune
};

/// Reads the cluster, and who is logged in.
SetupRun begin_run(Context& context, session::Management& api, setup::PlanOptions options,
                   std::optional<setup::Scope> const& scope = {});

/// Shows the plan. Partial when something is not possible, or still needs --accept.
base::ExitCode show_run(Context& context, SetupRun const& run);

/// Through run_change(): asks before it deletes anything or drops messages, makes the changes, and shows what was done.
ExitStatus apply_run(Context& context, session::Management& api, SetupRun run);

} // namespace rmqha::cmd
