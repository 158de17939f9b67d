#pragma once

#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

/// The one table of health findings. Checks, scores, gaps and pages are all derived from it. All of it is pure.
namespace rmqha::codes {

/// Something that must be known before a finding can be ruled out.
enum class Fact {
    // Of each node
    own_report, ///< anything that only the node itself can report
    login,
    test_message,
    node_metrics,
    disk_space,
    sockets,
    alarms,
    vhosts,
    listeners,
    certificates,
    authorities, ///< that clients trust
    // Of its supervisor
    readiness,
    hard_memory_limit,
    // Of the cluster
    partitions,
    maintenance,
    views,
    metadata_store,
    feature_flags,
    // Of queues
    queue_list,
    members, ///< whether a majority is online
    stream_members,
    stream_replicas,
    policies,
    raft_logs,
    lengths,
    dead_letters,
    // Of clients
    client_totals,
    client_list,
    // Of the flow of messages
    flow,  ///< any of the following
    waits, ///< why messages wait in a queue; its findings can do without, so it leaves no gap
    statistics,
    queue_details,
    progress,
    acknowledgements,
    timestamps,
    publishers,
    drops,
    balances,
    stream_consumers,
    disk_use,
    links,
    logins,
    limits,
    user_limits,
    // On the hosts
    logs,
};

/// What a collection can leave out. The nodes are always asked.
enum class Source { nodes, readiness, memory_limits, test_message, certificates, queues, clients, flow, logs };

/// Where messages can stop, in the order in which they pass.
enum class Stage { publishers, bindings, queue, limits, consumers, links };
std::string_view to_string(Stage stage);

struct Row {
    std::string_view code;
    std::vector<std::string_view> topics; ///< of `monitor check`
    int points = 0;                       ///< that it costs at most; availability counts a node that is down
    std::string_view in_short{};          ///< for a table cell
    std::vector<Fact> needs{};
    std::optional<Stage> stage{}; ///< where it stops messages; nothing: it does not

    bool depends_on(Fact fact) const;
};

std::span<Row const> rows();
/// Null for a code of another command, such as `monitor audit`.
Row const* find(std::string_view code);

struct Topic {
    std::string_view name;
    bool on_request = false; ///< it sends messages or reaches hosts, so it is not among the default ones
};
/// The most important first.
std::span<Topic const> topics();

/// The codes that cannot be checked without this fact. A gap is reported under the first.
std::vector<std::string> needing(Fact fact);
bool depends_on(std::string_view code, Fact fact);

/// What must be collected for these codes; the score takes all that is not on request.
std::set<Source> sources_of(std::set<std::string> const& codes);

/// What stays unchecked without the fact, for a summary: "logs". Empty where that is not worth a mention.
std::string_view unchecked_without(Fact fact);

/// Whether clusters live with it for months, so that it is probably not what has just broken.
bool can_last(std::string_view code);

int points_of(std::string_view code);

} // namespace rmqha::codes
