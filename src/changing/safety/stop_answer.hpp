#pragma once

#include "base/advice.hpp"
#include "health/findings.hpp"
#include "safety/disturbance.hpp"
#include "safety/stop_facts.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

/// Whether nodes may stop, and what their stop would cost.
namespace rmqha::safety {

/// Something that speaks against stopping nodes, or that one should know before.
struct Objection {
    std::string code; ///< stable: STOP-QUEUE-MAJORITY, ...
    /// critical: a no. unknown: could not be asked, so no yes. warning: to be known. skipped: this broker does not
    /// tell.
    health::Severity severity = health::Severity::ok;
    std::string object; ///< node, `queue "q" in vhost "v"`, or "cluster"
    std::string reason;
    base::Advice remedy;
    std::string vhost{};                 ///< of a queue's
    std::string queue{};                 ///< its name; empty when it is about none
    std::optional<std::size_t> left{};   ///< copies or nodes that would be left
    std::optional<std::size_t> needed{}; ///< and how many it takes
    std::optional<Loss> loss{};          ///< the messages that it costs
    bool lasting = false;                ///< it stands however healthy the cluster is
};

struct StopQuestion {
    std::set<std::string> nodes; ///< to be stopped together, as health::Node::label() has them
    bool strict = false;         ///< queues without a replica, and lost messages, are a no
    /// Log entries a member of a quorum queue may be behind its leader and still count. Members of busy queues seem
    /// behind by what passes between two looks at their figures, 5 s on RabbitMQ 3: thousands of messages.
    std::uint64_t lag_max = 100'000;
    Disturbance disturbance = Disturbance::stop;
    bool ends_containers = false;        ///< the nodes really stop, which deletes the data of some containers
    std::set<std::string> connections{}; ///< of close_connections: only these, which are on `nodes`
    /// If given, a loss is a no unless its key is among these.
    std::optional<std::set<std::string>> accepted_losses{};
};

/// One of the nodes, and what its stop does in any case.
struct Stopping {
    std::string name;
    health::NodeState state = health::NodeState::running;
    std::optional<std::uint64_t> connections; ///< that end with it
    std::optional<std::size_t> leaders;       ///< of replicated queues, that go elsewhere
    std::optional<std::size_t> exclusive;     ///< queues of such connections, that end with them
    std::optional<runner::Readiness> readiness{};
};

enum class Verdict { yes, no, unknown };
std::string_view to_string(Verdict verdict);

struct StopAnswer {
    std::vector<Stopping> nodes;
    Verdict verdict = Verdict::yes;
    std::vector<Objection> objections; ///< the worst first, then the cluster's before the queues'
};

/// May these stop now, together? Pure.
StopAnswer answer_of(StopFacts const& facts, StopQuestion const& question);

/// Whether the cluster, as it is now, goes on without any one of the nodes that run.
struct Survival {
    struct Loss {
        std::string node;
        Verdict verdict = Verdict::yes;
        std::vector<Objection> objections; ///< as in StopAnswer
    };
    Verdict verdict = Verdict::yes;
    std::string because;
    std::vector<Loss> losses; ///< of each node that runs
};
/// `question` without its nodes says how to judge. Pure.
Survival survival_of(StopFacts const& facts, StopQuestion question);

// What answers are put together from.

/// Queues that lose their majority, their last synchronised mirror, or the node they live on. Appends.
void add_queue_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out);
/// Those, and the queues that lose messages, or go with their clients. Appends.
void add_queue_harms(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out);
/// What the cluster as a whole loses: all its nodes, or the majority its definitions take. Appends.
void add_cluster_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out);
/// What is wrong already: alarms, partitions, and other nodes gone. Appends.
void add_present_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out);
/// What nobody told, and would have to be known for a yes. Appends.
void add_unknown_objections(StopFacts const& facts, std::vector<Objection>& out);

/// Nodes that will still be there: those that run, but those to be stopped, and those in maintenance, which may stop at
/// any moment.
std::set<std::string> staying(health::Snapshot const& snapshot, StopQuestion const& question);

inline constexpr char const* k_node_not_ready = "STOP-NODE-NOT-READY";
inline constexpr char const* k_partition_handling = "STOP-PARTITION-HANDLING";

/// "3 queues would lose their majority": what `count` objections of this code are about.
std::string summary_of(std::string const& code, std::size_t count);

} // namespace rmqha::safety
