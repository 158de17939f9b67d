#pragma once

#include "health/check_state.hpp"
#include "health/checks.hpp"
#include "health/summary.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::health {

/// How findings about the check itself, not the cluster, call their object.
inline constexpr char const* k_check_itself = "rmqha";

/// Everything `monitor check` has to tell; all its forms are made of the same value.
struct Report {
    std::string context; ///< names the cluster in metrics: the context, else the first node's address
    std::vector<Check> checks;
    Rules rules;
    std::chrono::system_clock::time_point time{};
    base::Duration took{};

    std::optional<Snapshot> snapshot; ///< nothing when there was no cluster to ask: a finding says why
    std::optional<Score> score;       ///< only when a check is about it
    std::vector<Finding> findings;    ///< what counts, the worst first
    std::vector<Finding> begun; ///< of these, what did not count before; all of them when nothing is known of that
    std::vector<Finding> held;  ///< of compare(): what counted before and nobody could look for this time
    Since since;                ///< of findings and what is held, as far as earlier reports are remembered
    std::size_t silenced = 0;   ///< findings that the chosen checks would have reported
    std::size_t known = 0;      ///< the same, of those that the baseline accepts
    std::vector<PendingProblem> pending;
    std::vector<GoneProblem> gone;
    std::vector<Notice> untold;     ///< what commands have still to be told, be it of this report or of earlier ones
    bool leads_with_changes = false; ///< its text begins with what has begun and what is gone
    int runs_wanted = 1;            ///< a problem counts when it was seen so often in a row
    std::vector<std::string> notes; ///< about the check itself
    std::vector<std::string> stale; ///< the same about its baseline; they alone are no reason for a mail

    Severity state() const { return state_of(findings); }
    /// Those that concern its checks.
    std::vector<Note> observations() const;
    /// What was skipped, in a few words each.
    std::vector<std::string> unchecked() const;
    /// The cluster's own name, else the context.
    std::string const& label() const
    {
        return snapshot && !snapshot->cluster_name.empty() ? snapshot->cluster_name : context;
    }
};

/// What the checks make of a cluster that could be asked, of the time its snapshot was taken; `context` and `snapshot`
/// are left to the caller. Pure.
Report make_report(Snapshot const& snapshot, std::vector<Check> checks, Rules const& rules);

/// What a Nagios plugin exits with: 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN.
int nagios_code(Severity severity);

} // namespace rmqha::health
