#pragma once

#include "logs/cause.hpp"
#include "logs/losses.hpp"

#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

/// What rules are written with.
namespace rmqha::logs {

using Causes = std::vector<Cause>;

/// The facts, and what was made of them before the rules.
struct Case {
    Facts const& facts;
    std::vector<Loss> losses;
    std::vector<Separation> separations;

    /// Episodes of these kinds, by their beginning.
    std::vector<Episode const*> of(std::initializer_list<Kind> kinds) const;
    /// Losses of that fate, by time.
    std::vector<Loss const*> lost(Fate fate) const;
    /// A node was lost, began to run, died or was parted from others around these times: what happened then may be its
    /// consequence.
    bool unrest(Time first, Time last) const;
    /// There was unrest all through the episode, not only at its beginning or its end.
    bool unrest_throughout(Episode const& episode) const;
    /// The container that the node's log comes from; null on a host, and when the user has named the files.
    ContainerInfo const* container_of(std::string const& node) const;
    /// The version that the node started last; if its log does not say, that of another node; else empty. Remedies
    /// depend on it.
    std::string version_of(std::string const& node) const;
};

/// Times as people read them: "2026-01-31 12:00:05Z".
std::string moment_text(Time time);
/// "9m20s"
std::string span_text(Time from, Time to);
/// "once", "3 times".
std::string times_text(std::uint64_t times);

/// One cause for all these episodes, with a line of evidence for each of the first few; nodes are those whose logs
/// tell.
Cause cause_of(Case const& the_case, std::string code, Certainty certainty,
               std::vector<Episode const*> const& episodes);
/// The episode in a line: when, who, what, how often.
std::string evidence_of(Case const& the_case, Episode const& episode);

/// "2026-01-31 12:00:05Z rabbit@b: lost by rabbit@a, rabbit@c (net_tick_timeout)"; of nodes that lost each other, those
/// alone.
std::string loss_text(Loss const& loss);

inline constexpr std::size_t k_most_evidence = 6; ///< episodes in a cause; how many more there are is told
/// Adds a line, unless there are too many already.
void add_evidence(Cause& cause, std::string line);

// The rules, from the root outward.
Causes database_corrupt(Case const& the_case);
Causes disk_full(Case const& the_case);
Causes port_taken(Case const& the_case);
Causes name_taken(Case const& the_case);
Causes host_unknown(Case const& the_case);
Causes cookie_exposed(Case const& the_case);
Causes cookie_mismatch(Case const& the_case);
Causes feature_flag_missing(Case const& the_case);
Causes plugin_skipped(Case const& the_case);
Causes release_downgraded(Case const& the_case);
Causes node_renamed(Case const& the_case);
Causes cluster_disagrees(Case const& the_case);
Causes peers_missing(Case const& the_case);
Causes boot_failed(Case const& the_case);

Causes boot_unfinished(Case const& the_case);
Causes node_hung(Case const& the_case);
Causes network_partition(Case const& the_case);
Causes started_apart(Case const& the_case);
Causes minority_paused(Case const& the_case);
Causes metadata_stuck(Case const& the_case);

Causes node_died(Case const& the_case);
Causes node_silent(Case const& the_case);
Causes node_lost(Case const& the_case);
Causes node_stopped(Case const& the_case);
Causes link_saturated(Case const& the_case);

Causes memory_alarm(Case const& the_case);
Causes disk_alarm(Case const& the_case);
Causes descriptors_out(Case const& the_case);

Causes messages_lost(Case const& the_case);
Causes mirrors_unsynchronised(Case const& the_case);
Causes queue_not_replicated(Case const& the_case);
Causes elections(Case const& the_case);

Causes consumers_time_out(Case const& the_case);
Causes clients_do_not_read(Case const& the_case);
Causes heartbeats_missed(Case const& the_case);
Causes clients_vanish(Case const& the_case);
Causes handshakes_unfinished(Case const& the_case);
Causes logins_refused(Case const& the_case);
Causes clients_refused(Case const& the_case);
Causes negotiation_refused(Case const& the_case);
Causes tool_cookie(Case const& the_case);

} // namespace rmqha::logs
