#pragma once

#include "cmd/cli/change.hpp"
#include "cmd/cli/options.hpp"

#include "base/file.hpp"
#include "procedure/procedure.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::maintenance {
class StepCosts;
}

// What commands share that work on a cluster in several steps.
namespace rmqha::cmd {

inline constexpr auto* k_lost_queues_key = "lost-queues"; ///< of --accept

/// Where steps of this kind ("form", "recovery") are written down for the context's cluster.
procedure::Journal journal_of(Context& context, std::string event);

/// Keeps other procedures away from the context's nodes. Throws as procedure::lock_out_others() does.
std::vector<base::FileLock> lock_nodes(Context& context);

struct ProcedureOptions {
    runner::Runner& runner;
    procedure::Journal const& journal;
    base::milliseconds timeout; ///< when no --deadline is given
    /// What to ask before a step with a loss, and what else it needs. Null: everything was confirmed beforehand.
    std::function<ChangePlan(procedure::Step const&)> plan_of{};
    /// An option has asked for a step that loses queues; else such a step needs --accept.
    bool may_lose_queues = false;
    std::string subject{}; ///< node that it is about; empty: the cluster
    bool dry_run = false;  ///< takes no step, and no lock
    /// If its steps may stop nodes that serve: what that costs their clients is a loss, too, and the queues get their
    /// replicas back at the end. Needs `plan_of`.
    maintenance::StepCosts* costs = nullptr;
};

/// Calls `work` through run_change(), under lock_nodes() and after require_own_nodes(), with a World that reports
/// steps, waits and failures on the console.
void run_procedure(Context& context, ProcedureOptions const& options,
                   std::function<void(procedure::World&)> const& work);

/// Puts the --context of this command into the commands that the remedy names.
void add_context_option(Context& context, std::optional<procedure::Stuck>& stuck);

/// --resume: whether only an interrupted run may be continued.
Option add_resume(Command command, bool& resume);

/// What --resume ends with when there is none.
base::Error nothing_to_resume();

} // namespace rmqha::cmd
