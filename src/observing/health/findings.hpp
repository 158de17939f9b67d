#pragma once

#include "base/advice.hpp"
#include "base/shell.hpp"
#include "config/settings.hpp"
#include "flow/backlog.hpp"
#include "health/client_limits.hpp"
#include "health/silence.hpp"
#include "health/snapshot.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::flow {
class Thresholds;
}

namespace rmqha::health {

inline constexpr char const* k_not_ready = "NODE-NOT-READY";
inline constexpr char const* k_mirror_unsynced = "MIRROR-UNSYNCED";
inline constexpr char const* k_no_consumer = "QUEUE-NO-CONSUMER";
inline constexpr char const* k_backlog = "QUEUE-BACKLOG";
inline constexpr char const* k_dead_letters = "QUEUE-DEAD-LETTERS";
inline constexpr char const* k_stream_one_replica = "STREAM-ONE-REPLICA";
inline constexpr char const* k_coordinator_missing = "STREAM-COORDINATOR-MISSING";
inline constexpr char const* k_metadata_no_majority = "METADATA-NO-MAJORITY";

/// From good to bad. A cluster is as bad as its worst finding.
enum class Severity { ok, skipped, unknown, warning, critical };

std::string_view to_string(Severity severity); ///< "OK", "SKIPPED", "UNKNOWN", "WARNING", "CRITICAL"

struct Finding {
    std::string code; ///< stable: NODE-DOWN, QUEUE-CRITICAL, ...
    Severity severity = Severity::ok;
    Object object;
    std::string evidence;            ///< what was seen, with figure and threshold
    base::Advice remedy;             ///< a command where there is one
    std::string cause;               ///< findings of one cause cost their points once; see score.hpp
    std::optional<double> value{};   ///< the figure, where the finding is about one
    std::optional<double> limit{};   ///< the threshold it broke
    std::string unit{};              ///< of both: "percent", "messages", "replicas", "members", "leaders", "points"
    std::vector<std::string> also{}; ///< UNKNOWN and SKIPPED: further codes that could not be looked for
    bool partial = false;            ///< UNKNOWN: see Gap; leaves nothing open that was found before
    /// UNKNOWN: see Gap; leaves open only what was found on these.
    std::vector<std::string> nodes{};
    std::vector<std::string> covers{}; ///< codes of the findings that it explains, and stands for
    std::optional<codes::Fact> missing{}; ///< UNKNOWN and SKIPPED: what is not known
    std::optional<flow::Backlog> backlog{}; ///< of QUEUE-NO-CONSUMER and QUEUE-BACKLOG
    std::string remedy_kind{};              ///< findings of one code and cause share their advice only if this is equal
    base::Advice remedy_for_vhost{};        ///< one command for all queues of its vhost that have this finding
};

/// Which of a figure's two levels it has reached.
struct BrokenLevel {
    Severity severity = Severity::warning;
    std::int64_t limit = 0;
};
/// Nothing below the lower one.
std::optional<BrokenLevel> broken_level(double value, config::Levels const& levels);

struct Baseline;

struct Rules {
    config::Thresholds thresholds;
    base::milliseconds end_to_end_max = std::chrono::seconds(1); ///< for a message through a node and back
    int replicas = 0;         ///< copies every durable queue must have; 0: what policy and arguments ask for
    int descriptors_max = 85; ///< percent of a node's file descriptors
    config::Levels certificate_days_min{30, 7}; ///< days left until a certificate expires
    std::optional<std::int64_t>
        replica_lag_max;          ///< log entries a member of a quorum queue may be behind; not judged unless given
    int leaders_skew_max = 50;    ///< percent by which a node may lead more queues than its equal share
    int leaders_skew_queues = 10; ///< and by how many queues at least, so that small clusters do not nag
    ClientLimits clients;
    std::vector<Silence> silences{}; ///< make_report() applies them; findings_of() does not
    std::shared_ptr<Baseline const> baseline{}; ///< the same, but findings_of() expects its consumers; may be null
};

/// Everything there is to say about the cluster, in the order of urgency.hpp. Pure.
std::vector<Finding> findings_of(Snapshot const& snapshot, Rules const& rules);

/// The part that is about no single node or queue. Appends.
void add_cluster_findings(Snapshot const& snapshot, std::vector<Finding>& findings);

/// The queues' part of it, in the queues' order.
std::vector<Finding> queue_findings_of(Snapshot const& snapshot, Rules const& rules);

/// Why nobody can use a stream whose replicas are up. Pure.
std::optional<Finding> unusable_stream(Queue const& stream, Snapshot const& snapshot);

/// A stream that would be lost with one node, though it was not declared so. Appends.
void add_stream_findings(Queue const& stream, Snapshot const& snapshot, std::vector<Finding>& out);

/// Running nodes without a member of the stream coordinator. Appends.
void add_coordinator_findings(Snapshot const& snapshot, std::vector<Finding>& out);

/// The end of a remedy, with the way out for nodes that never return. Empty unless the cluster's majority is down.
base::Advice if_lost_for_good(Snapshot const& snapshot);

/// Messages that pile up in a queue, or that nobody consumes. Appends.
void add_backlog_findings(Queue const& queue, Snapshot const& snapshot, flow::Thresholds const& thresholds,
                          Baseline const* baseline, std::vector<Finding>& out);

/// A thousand or more queues with like names and no consumers. Appends.
void add_leak_findings(std::vector<Queue> const& queues, flow::Thresholds const& thresholds, std::vector<Finding>& out);

/// Whether a node that is not in service explains it.
bool is_caused_by_node(Finding const& finding);

/// Whether it is about a certificate that clients reject now.
bool turns_clients_away(Finding const& finding);

/// The limit of the disk alarm as a percentage of the node's free space; nothing when it reported none.
std::optional<double> disk_usage_of(Node const& node);

/// Nodes that lead too many queues. Only running ones share the leaders: that the dead lead nothing is no skew.
/// Appends.
void add_leader_findings(Snapshot const& snapshot, Rules const& rules, std::vector<Finding>& out);

/// Clients that wear the cluster down, or lose messages. Appends.
void add_client_findings(Snapshot const& snapshot, Rules const& rules, std::vector<Finding>& out);

Object queue_object(management::Queue const& queue);

/// `queue "q" in vhost "v"`: how findings name a queue.
std::string queue_label(management::Queue const& queue);

/// The nodes whose mirrors of the queue lack messages, as far as the broker tells. Pure.
std::vector<std::string> unsynchronised_mirrors(management::Queue const& queue);

using base::shell_word; // remedies are command lines

/// The usual ones, with the thresholds of the context.
Rules rules_of(config::Settings const& settings);

} // namespace rmqha::health
