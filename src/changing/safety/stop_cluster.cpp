#include "base/advice.hpp"
#include "health/detection.hpp"
#include "health/permissions.hpp"
#include "safety/stop_answer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace rmqha::safety {
namespace {

using health::Node;
using health::NodeState;
using health::Severity;

constexpr auto* k_cluster = "cluster";

bool has_streams(health::Snapshot const& snapshot)
{
    return snapshot.queues &&
           std::ranges::any_of(*snapshot.queues, [](health::Queue const& queue) { return queue.type == "stream"; });
}

/// What too few nodes mean, with definitions in Mnesia: that depends on how it deals with partitions.
void add_minority(StopFacts const& facts, std::string const& how_many, std::vector<Objection>& out)
{
    auto const& handling = facts.partition_handling;
    if (handling == "pause_minority") {
        out.push_back({.code = k_partition_handling,
                       .severity = Severity::critical,
                       .object = k_cluster,
                       .reason = how_many + ": with cluster_partition_handling pause_minority they would pause, too",
                       .remedy = "stop fewer nodes at once, or bring others back first"});
    } else if (!handling || handling->find("pause_if_all_down") != std::string::npos) { // it comes with a list
        out.push_back({.code = k_partition_handling,
                       .severity = Severity::unknown,
                       .object = k_cluster,
                       .reason = handling ? how_many + ": with pause_if_all_down it depends on which it lists"
                                          : how_many + ": the remaining nodes pause if cluster_partition_handling is "
                                                       "pause_minority; the management API does not show this setting",
                       .remedy = base::advice("{} | {}", base::command("rabbitmqctl environment --formatter json"),
                                              base::command("rmqha failover can-stop --environment -"))});
    }
}

void add_alarms(Node const& node, bool stops, std::vector<Objection>& out)
{
    std::vector<std::string> alarms;
    if (node.memory_alarm == true) {
        alarms.emplace_back("memory");
    }
    if (node.disk_alarm == true) {
        alarms.emplace_back("disk");
    }
    if (alarms.empty()) {
        return;
    }
    out.push_back(
        {.code = "STOP-ALARM",
         .severity = stops ? Severity::warning : Severity::critical,
         .object = node.label(),
         .reason = fmt::format("{} alarm: publishers in the whole cluster are blocked{}", fmt::join(alarms, " and "),
                               stops ? ", until this node stops" : "; this node cannot take over any load"),
         .remedy = "to see memory and disk space there: " + base::command("rmqha monitor status")});
}

/// Nodes may all run while the coordinator of streams lacks a member: one killed soon after the first stream was
/// declared comes back without.
void add_stream_coordinator(StopFacts const& facts, StopQuestion const& question, std::size_t majority,
                            std::vector<Objection>& out)
{
    auto const& missing = facts.snapshot.stream_coordinator.missing;
    auto const left = std::ranges::count_if(staying(facts.snapshot, question),
                                            [&](std::string const& node) { return !missing.contains(node); });
    for (std::string const& node : question.nodes) {
        bool const is_needed = facts.needed_by_streams.contains(node) || static_cast<std::size_t>(left) < majority;
        if (is_needed && !missing.contains(node) && has_streams(facts.snapshot)) {
            out.push_back({.code = "STOP-STREAM-COORDINATOR",
                           .severity = Severity::critical,
                           .object = k_cluster,
                           .reason = fmt::format("without {} the stream coordinator would lose its majority: streams "
                                                 "could not elect leaders",
                                                 node),
                           .remedy = missing.empty()
                                         ? "first restore its missing member: " +
                                               base::command("rmqha failover recover --cluster")
                                         : base::advice("first restore its member on {}: {}", fmt::join(missing, ", "),
                                                        base::command("rmqha failover recover --cluster"))});
            return;
        }
    }
}

/// Whether the stop takes a node from clients, and leaves them fewer ready ones than a majority.
bool leaves_too_few_ready(health::Snapshot const& snapshot, StopQuestion const& question)
{
    auto const stays = staying(snapshot, question);
    std::size_t ready = 0;
    bool takes_one = false;
    for (Node const& node : snapshot.nodes) {
        ready += stays.contains(node.name) && !node.is_unready() ? 1U : 0U;
        takes_one = takes_one ||
                    (question.nodes.contains(node.label()) && node.state == NodeState::running && !node.is_unready());
    }
    return takes_one && 2 * ready <= snapshot.nodes.size();
}

void add_unready_nodes(health::Snapshot const& snapshot, StopQuestion const& question, Severity severity,
                       std::vector<Objection>& out)
{
    if (leaves_too_few_ready(snapshot, question) != (severity == Severity::critical)) {
        return;
    }
    for (Node const& node : snapshot.nodes) {
        if (node.is_unready() && !question.nodes.contains(node.label())) {
            out.push_back(
                {.code = k_node_not_ready,
                 .severity = severity,
                 .object = node.label(),
                 .reason = node.readiness->reason,
                 .remedy = "wait until it is ready, or find out why it is not: " + node.readiness->status_command});
        }
    }
}

} // namespace

std::set<std::string> staying(health::Snapshot const& snapshot, StopQuestion const& question)
{
    auto stays = snapshot.running;
    for (std::string const& node : question.nodes) {
        stays.erase(node);
    }
    for (Node const& node : snapshot.nodes) {
        if (node.state == NodeState::draining || health::may_be_draining(node, snapshot)) {
            stays.erase(node.name);
        }
    }
    return stays;
}

void add_cluster_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out)
{
    auto const& snapshot = facts.snapshot;
    auto const stays = staying(snapshot, question);
    if (stays.empty()) {
        out.push_back({.code = "STOP-NO-NODE-LEFT",
                       .severity = Severity::critical,
                       .object = k_cluster,
                       .reason = "no running node would be left",
                       .remedy = snapshot.nodes.size() == 1
                                     ? "a single node cannot stop without an outage: add nodes, or plan for downtime"
                                     : "stop fewer nodes at once, or bring others back first",
                       .left = 0,
                       .needed = 1});
        return;
    }
    if (std::ranges::none_of(snapshot.nodes, [&](Node const& node) {
            return stays.contains(node.name) && node.state == NodeState::running;
        })) {
        out.push_back(
            {.code = "STOP-NO-NODE-LEFT",
             .severity = Severity::unknown,
             .object = k_cluster,
             .reason = fmt::format("those that would be left cannot be reached from here: {}", fmt::join(stays, ", ")),
             .remedy = "ask from a host that reaches them"});
    }
    add_unready_nodes(snapshot, question, Severity::critical, out);
    auto const* const members = value_of(facts.members);
    auto const all = members != nullptr ? members->size() : snapshot.nodes.size();
    auto const needed = all / 2 + 1;
    if (stays.size() >= needed) {
        add_stream_coordinator(facts, question, needed, out);
        return;
    }
    auto const how_many = fmt::format("{} of {} nodes would be left, majority is {}", stays.size(), all, needed);
    auto const add = [&](char const* code, Severity severity, std::string const& reason) {
        out.push_back({.code = code,
                       .severity = severity,
                       .object = k_cluster,
                       .reason = how_many + reason,
                       .remedy = "stop fewer nodes at once, or bring others back first",
                       .left = stays.size(),
                       .needed = needed});
    };
    auto const* const khepri = value_of(facts.snapshot.khepri);
    if (khepri == nullptr) {
        add("STOP-METADATA-MAJORITY", Severity::unknown,
            ", which the metadata store needs if it is Khepri, and that is not known: " +
                problem_of(facts.snapshot.khepri)->reason);
    } else if (*khepri) {
        add("STOP-METADATA-MAJORITY", Severity::critical,
            ": without a majority, Khepri accepts no changes: no queue, user or policy can be created");
    } else {
        add_minority(facts, how_many, out);
    }
    if (has_streams(snapshot)) {
        add("STOP-STREAM-COORDINATOR", Severity::critical,
            ": without a majority, streams have no coordinator and cannot elect leaders");
    }
}

void add_present_objections(StopFacts const& facts, StopQuestion const& question, std::vector<Objection>& out)
{
    auto const& snapshot = facts.snapshot;
    for (Node const& node : snapshot.nodes) {
        bool const stops = question.nodes.contains(node.label());
        add_alarms(node, stops, out);
        if (stops && question.ends_containers && !node.lost_on_stop.empty()) {
            out.push_back({.code = "STOP-DATA-LOST",
                           .severity = Severity::critical,
                           .object = node.label(),
                           .reason = node.lost_on_stop,
                           .remedy = runner::k_persistent_volume_remedy,
                           .lasting = true});
        }
        if (node.partitions && !node.partitions->empty()) {
            out.push_back({.code = "STOP-PARTITION",
                           .severity = Severity::critical,
                           .object = node.label(),
                           .reason = fmt::format("partitioned from {}", fmt::join(*node.partitions, ", ")),
                           .remedy = "end the partition first: " + base::command("rmqha monitor views")});
        }
        auto const warn = [&](char const* code, std::string const& reason) {
            if (!stops) {
                out.push_back({.code = code,
                               .severity = Severity::warning,
                               .object = node.label(),
                               .reason = reason,
                               .remedy = {}});
            }
        };
        switch (node.state) {
        case NodeState::down:
        case NodeState::silent:
            warn("STOP-NODE-DOWN", "it is gone already: " + node.why);
            break;
        case NodeState::draining:
            warn("STOP-NODE-DRAINING", "it is in maintenance mode, may stop at any time, and counts as gone");
            break;
        case NodeState::unreachable:
            warn("STOP-NODE-UNREACHABLE",
                 health::may_be_draining(node, snapshot)
                     ? node.why + "; all its ports are closed, as in maintenance mode, and it counts as gone"
                     : node.why);
            break;
        case NodeState::running:
            break;
        }
    }
    add_unready_nodes(snapshot, question, Severity::warning, out);
    std::vector<health::Finding> findings;
    health::add_cluster_findings(snapshot, findings);
    for (auto const& finding : findings) {
        if (finding.code == "VIEWS-DISAGREE") {
            out.push_back({.code = "STOP-PARTITION",
                           .severity = Severity::critical,
                           .object = k_cluster,
                           .reason = finding.evidence,
                           .remedy = finding.remedy});
        }
    }
    for (health::Gap const& gap : snapshot.gaps) {
        if (gap.code == "ALARM-MEMORY" && !gap.skipped) {
            out.push_back({.code = "STOP-NOT-KNOWN",
                           .severity = Severity::unknown,
                           .object = gap.object.text(),
                           .reason = gap.reason,
                           .remedy = gap.remedy});
        }
    }
}

void add_unknown_objections(StopFacts const& facts, std::vector<Objection>& out)
{
    auto const add = [&](std::string const& object, std::string const& reason, base::Advice const& remedy) {
        out.push_back({.code = "STOP-NOT-KNOWN",
                       .severity = Severity::unknown,
                       .object = object,
                       .reason = reason,
                       .remedy = remedy});
    };
    for (health::Gap const& gap : facts.snapshot.gaps) {
        if (gap.code == "REPLICA-LAGGING") { // brokers' own checks go without: a yes is not worth less
            out.push_back({.code = "STOP-QUEUE-CATCHING-UP",
                           .severity = Severity::skipped,
                           .object = gap.object.text(),
                           .reason = gap.reason,
                           .remedy = gap.remedy});
        } else if (!gap.skipped && !gap.partial && // hidden vhosts: see below
                   (gap.code == "QUEUE-DOWN" || gap.code == "PARTITION" || gap.code == "VIEWS-DISAGREE" ||
                    gap.code == health::k_not_ready)) {
            add(gap.object.text(), gap.reason, gap.remedy);
        }
    }
    if (auto const* const problem = problem_of(facts.members)) {
        add(k_cluster, "the number of its nodes is not known: " + problem->reason, {});
    }
    if (auto const* const problem = problem_of(facts.hidden_vhosts)) {
        add("vhosts", "cannot tell whether this user sees all vhosts: " + problem->reason, {});
    } else if (auto const& hidden = *value_of(facts.hidden_vhosts); !hidden.empty()) {
        add("vhosts", fmt::format("this user may not see the queues of {}", fmt::join(hidden, ", ")),
            health::permission_remedy(facts.user));
    }
}

} // namespace rmqha::safety
