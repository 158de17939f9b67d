#include "base/advice.hpp"
#include "logs/cause_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

// What runs short, and what becomes of queues.
namespace rmqha::logs {
namespace {

/// Alarms of a node, which every node of the cluster tells of.
struct Alarms {
    std::vector<Episode const*> set;
    Time last_set;
    std::optional<Time> last_cleared;
};

std::map<std::string, Alarms> alarms_of(Case const& the_case, Kind set, Kind cleared)
{
    std::map<std::string, Alarms> nodes;
    for (auto const* const episode : the_case.of({set})) {
        auto& alarms = nodes[episode->subject];
        alarms.last_set = alarms.set.empty() ? episode->last : std::max(alarms.last_set, episode->last);
        alarms.set.push_back(episode);
    }
    for (auto const* const episode : the_case.of({cleared})) {
        auto const found = nodes.find(episode->subject);
        if (found != nodes.end()) {
            found->second.last_cleared = std::max(found->second.last_cleared.value_or(episode->last), episode->last);
        }
    }
    return nodes;
}

Causes alarm_causes(Case const& the_case, std::map<std::string, Alarms> const& nodes, Kind figures, char const* code,
                    char const* what, base::Advice const& remedy)
{
    Causes causes;
    for (auto const& [node, alarms] : nodes) {
        auto cause = cause_of(the_case, code, Certainty::certain, alarms.set);
        bool const over = alarms.last_cleared && *alarms.last_cleared >= alarms.last_set;
        auto const of_node = node.empty() ? std::string("nodes") : node;
        cause.summary =
            fmt::format("{} on {}: all publishers in the cluster were blocked {}", what, of_node,
                        over ? fmt::format("until {} ({} after the first alarm)", moment_text(*alarms.last_cleared),
                                           span_text(cause.first, *alarms.last_cleared))
                             : std::string("and still were when the logs end"));
        if (over) {
            cause.last = std::max(cause.last, *alarms.last_cleared);
        }
        for (auto const* const used : the_case.of({figures})) {
            if (the_case.facts.node_of(*used) == node && used->first >= cause.first - std::chrono::seconds(10) &&
                used->first <= cause.last && cause.evidence.size() < k_most_evidence + 2) {
                cause.evidence.push_back(evidence_of(the_case, *used));
            }
        }
        cause.nodes = {of_node};
        cause.remedy = remedy;
        causes.push_back(std::move(cause));
    }
    return causes;
}

/// One cause for all episodes of these kinds.
Causes simple(Case const& the_case, std::initializer_list<Kind> kinds, char const* code, std::string summary,
              base::Advice remedy)
{
    auto const episodes = the_case.of(kinds);
    if (episodes.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, code, Certainty::certain, episodes);
    cause.summary = std::move(summary);
    cause.remedy = std::move(remedy);
    return {cause};
}

} // namespace

Causes memory_alarm(Case const& the_case)
{
    return alarm_causes(the_case, alarms_of(the_case, Kind::memory_alarm, Kind::memory_cleared), Kind::memory_used,
                        "MEMORY-ALARM", "memory alarm",
                        "find what takes the memory, and how to free it: " + base::command("rmqha monitor usage"));
}

Causes disk_alarm(Case const& the_case)
{
    return alarm_causes(
        the_case, alarms_of(the_case, Kind::disk_alarm, Kind::disk_cleared), Kind::disk_free, "DISK-ALARM",
        "disk alarm",
        base::advice("free disk space: old logs, crash dumps, or the largest queues: {}; or use a larger disk",
                     base::command("rmqha monitor usage")));
}

Causes descriptors_out(Case const& the_case)
{
    return simple(the_case, {Kind::files_alarm, Kind::files_out, Kind::files_short}, "FILE-DESCRIPTORS",
                  "a node ran out of file descriptors: connections and files fail, and a boot can hang",
                  base::advice("raise the limit (LimitNOFILE=65536 or more for the service; {} shows the current one) "
                               "and restart the node; to see what takes them: {}",
                               base::command("rabbitmqctl status"), base::command("rmqha monitor usage")));
}

Causes messages_lost(Case const& the_case)
{
    return simple(the_case, {Kind::messages_dropped}, "MESSAGES-LOST",
                  "messages that were not yet on disk were lost in an unclean shutdown",
                  "publish with confirms, and use quorum queues: they keep every confirmed message");
}

Causes mirrors_unsynchronised(Case const& the_case)
{
    auto causes =
        simple(the_case, {Kind::mirrors_stopped}, "MIRRORS-UNSYNCHRONISED",
               "mirrored queues stopped because none of their mirrors was synchronised when the leader's node stopped",
               base::advice("start that node again: it has the messages. Then synchronise the mirrors ({}), or better, "
                            "use quorum queues",
                            base::command("rmqha queue sync")));
    auto const promoted = the_case.of({Kind::mirror_promoted});
    if (!promoted.empty()) {
        auto cause = cause_of(the_case, "MIRROR-PROMOTED", Certainty::possible, promoted);
        cause.summary = "mirrors became leaders; messages missing from an unsynchronised mirror are lost "
                        "(ha-promote-on-failure is \"always\" by default)";
        cause.remedy = "check for missing messages. With ha-promote-on-failure \"when-synced\" the queue stops instead "
                       "of losing messages; quorum queues neither stop nor lose messages";
        causes.push_back(std::move(cause));
    }
    return causes;
}

Causes queue_not_replicated(Case const& the_case)
{
    return simple(the_case, {Kind::queue_unreachable}, "QUEUE-NOT-REPLICATED",
                  "queues with a single replica were unavailable while their node was down",
                  base::advice("bring that node back; use quorum queues for important messages ({})",
                               base::command("rmqha queue declare NAME --type quorum")));
}

Causes elections(Case const& the_case)
{
    constexpr std::uint64_t k_many = 10;
    std::vector<Episode const*> restless;
    for (auto const* const episode :
         the_case.of({Kind::queue_elected, Kind::coordinator_elected, Kind::store_elected})) {
        if (episode->times >= k_many && !the_case.unrest_throughout(*episode)) {
            restless.push_back(episode);
        }
    }
    if (restless.empty()) {
        return {};
    }
    auto cause = cause_of(the_case, "ELECTIONS", Certainty::probable, restless);
    cause.summary = "leaders were re-elected repeatedly though no node was lost: followers did not hear from their "
                    "leader in time, as with slow disks or busy schedulers";
    cause.remedy =
        base::advice("check disk latency (iostat -x) and CPU steal on the nodes at that time; spread the leaders ({})",
                     base::command("rmqha queue rebalance"));
    return {cause};
}

} // namespace rmqha::logs
