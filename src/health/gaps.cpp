#include "health/gaps.hpp"

#include "base/broker_tool.hpp"
#include "health/clients.hpp"
#include "health/detection.hpp"
#include "health/findings.hpp"
#include "health/gap_reasons.hpp"
#include "health/permissions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace rmqha::health {
namespace {

using management::Problem;

void add_node_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    NodeGaps shared;
    bool skipped_vhosts = false;
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        Node const& node = snapshot.nodes[i];
        NodeAnswers const& told = answers.nodes[i];
        if (!node.up()) {
            continue; // a finding of its own says so
        }
        if (node.amqp.outcome == Asked::Outcome::denied) {
            shared.add(
                "NODE-UNREACHABLE", "AMQP login refused: " + node.amqp.reason,
                "set --vhost to a vhost that this user may access: " +
                    base::tool_line({"rabbitmqctl", "list_user_permissions"}, {answers.user}),
                node);
        }
        if (node.end_to_end && node.end_to_end->asked.outcome == Asked::Outcome::denied) {
            shared.add("END-TO-END", "no permission for the test message: " + node.end_to_end->asked.reason,
                       "extend the configure, write and read permissions to amq.default and rmqha.end-to-end.*; "
                       "to list them: " + base::tool_line({"rabbitmqctl", "list_user_permissions"}, {answers.user}),
                       node);
        }
        // It has closed its ports, which is no reason to check plugins or passwords.
        bool const drained = node.state == NodeState::draining;
        auto const remedy = [&](auto const& answer) {
            return drained ? fmt::format("take the node out of maintenance mode to check this: rmqha cluster revive {}",
                                         base::shell_word(node.label()))
                           : remedy_for(answer, answers);
        };
        if (!node.memory_used) {
            shared.add("MEMORY-HIGH", "memory, disk and descriptors not known: " + reason_of(told.nodes),
                       remedy(told.nodes), node);
        }
        if (auto const* problem = problem_of(told.stopped_vhosts); problem != nullptr) {
            if (problem->kind == Problem::Kind::not_supported) {
                skipped_vhosts = true;
            } else {
                shared.add("VHOST-DOWN", "vhosts not known: " + problem->reason, remedy(told.stopped_vhosts), node);
            }
        }
        if (node.amqp.outcome == Asked::Outcome::refused && !node.listening && !drained) {
            shared.add("LISTENER-MISSING", "listeners not known: " + reason_of(told.listening), remedy(told.listening),
                       node);
        }
        if (!node.memory_alarm) {
            shared.add("ALARM-MEMORY", "alarms not known: " + reason_of(told.alarms), remedy(told.alarms), node);
        }
    }
    shared.move_to(gaps);
    if (skipped_vhosts) {
        gaps.push_back({"VHOST-DOWN", "cluster", "this broker does not report which vhosts are running", {}, true});
    }
}

/// Figures that one node lacks, or every node of this broker, though the others are there.
void add_figure_gaps(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    NodeGaps shared;
    bool any_told = false;
    bool sockets_told = false;
    for (Node const& node : snapshot.nodes) {
        if (!node.up() || !node.memory_used) {
            continue;
        }
        any_told = true;
        sockets_told = sockets_told || node.sockets_total > 0U;
        if (!node.disk_free) {
            shared.add("DISK-LOW", "free disk space not known: the node's disk monitor reports none",
                       "check its log for messages of the disk monitor", node);
        }
    }
    shared.move_to(gaps);
    if (any_told && !sockets_told) {
        gaps.push_back({"SOCKETS-HIGH", "cluster", "this broker does not count sockets", {}, true});
    }
}

/// A node whose word on alarms cannot be read, or does not tell which there are: what its figures say of them may be
/// seconds old.
void add_alarm_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto const& told = answers.nodes[i].alarms;
        if (auto const* problem = problem_of(told); problem != nullptr && problem->kind == Problem::Kind::unreadable) {
            gaps.push_back({"ALARM-MEMORY",
                            snapshot.nodes[i].object(),
                            "its list of alarms cannot be read: " + problem->reason,
                            {}});
        }
        auto const* alarms = value_of(told);
        for (auto const& alarm : alarms != nullptr ? *alarms : std::vector<management::Alarm>{}) {
            bool const known = std::ranges::find(snapshot.nodes, alarm.node, &Node::name) != snapshot.nodes.end();
            if (!known || (alarm.resource != "memory" && alarm.resource != "disk space")) {
                gaps.push_back(
                    {"ALARM-MEMORY",
                     snapshot.nodes[i].object(),
                     fmt::format("it reports an unknown alarm: \"{}\" on \"{}\"", alarm.resource, alarm.node),
                     {}});
            }
        }
    }
}

/// That only administrators may ask for flags on older brokers is no fault of the monitoring user, who should be none.
void add_flag_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    auto const* const problem = problem_of(answers.cluster.flags);
    if (problem != nullptr && std::ranges::any_of(snapshot.nodes, &Node::up)) {
        bool const may_not = problem->kind == Problem::Kind::permission;
        gaps.push_back({"FEATURE-FLAGS-OFF", "cluster", "feature flags not known: " + problem->reason,
                        may_not ? std::string() : remedy_for(problem, answers),
                        may_not || problem->kind == Problem::Kind::not_supported});
    }
}

void add_metadata_gap(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    auto const* const problem = problem_of(snapshot.khepri);
    if (auto const minority = minority_of(snapshot); minority && problem != nullptr) {
        gaps.push_back({k_metadata_no_majority, "cluster",
                        fmt::format("only {} of {} nodes are connected, too few if the metadata store is Khepri; that "
                                    "is not known: {}",
                                    minority->connected, minority->all, problem->reason),
                        "bring back the other nodes"});
    }
}

/// Rates are only there when the broker collects statistics, and not everybody may see them.
void add_client_gap(Answers const& answers, std::vector<Gap>& gaps)
{
    auto const& totals = answers.cluster.client_totals;
    if (auto const* const problem = totals ? problem_of(*totals) : nullptr) {
        gaps.push_back({k_client_connections, "clients", "client activity not known: " + problem->reason, {}, true});
        gaps.back().also = {k_client_channels, k_client_churn, k_client_redeliveries, k_client_unroutable};
    }
}

void add_certificate_gap(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    if (std::none_of(snapshot.nodes.begin(), snapshot.nodes.end(),
                     [](Node const& node) { return node.amqp_certificate_days || node.management_certificate_days; })) {
        gaps.push_back({"CERTIFICATE-EXPIRES", "cluster", "no connection uses TLS", {}, true});
    }
}

void add_view_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    std::size_t up = 0;
    std::map<std::string, int> views;
    bool maintenance_told = false;
    bool partitions_told = false;
    NodeAnswers const* quiet = nullptr; // a node that runs and did not tell of its peers
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        up += snapshot.nodes[i].up() ? 1U : 0U;
        if (snapshot.nodes[i].view) {
            ++views[snapshot.nodes[i].view->source];
        }
        if (auto const* nodes = value_of(answers.nodes[i].nodes)) {
            for (auto const& member : *nodes) {
                maintenance_told = maintenance_told || member.being_drained;
                partitions_told = partitions_told || member.partitions;
            }
        } else if (snapshot.nodes[i].up() && quiet == nullptr) {
            quiet = &answers.nodes[i];
        }
    }
    if (views["management"] == 0 && quiet != nullptr) {
        gaps.push_back({"PARTITION", "cluster", "partitions not known: " + reason_of(quiet->nodes),
                        remedy_for(quiet->nodes, answers)});
    } else if (views["management"] > 0) {
        if (!partitions_told) {
            gaps.push_back({"PARTITION", "cluster", "this broker does not report partitions", {}, true});
        }
        if (!maintenance_told) {
            gaps.push_back({"NODE-MAINTENANCE", "cluster", "this broker does not report maintenance mode", {}, true});
        }
    }
    if (up > 1 && views["management"] < 2 && views["metrics"] < 2 && quiet != nullptr) {
        gaps.push_back({"VIEWS-DISAGREE", "cluster",
                        "fewer than two nodes reported which peers they see: " + reason_of(quiet->nodes),
                        remedy_for(quiet->nodes, answers)});
    }
}

/// What nobody can look for either when this cannot be looked for: what comes from the same question.
std::vector<std::string> from_the_same_question(std::string const& code)
{
    static std::map<std::string, std::vector<std::string>> const k_codes{
        {"MEMORY-HIGH", {"DISK-LOW", "FDS-HIGH", "SOCKETS-HIGH"}},
        {"ALARM-MEMORY", {"ALARM-DISK"}},
        {"CERTIFICATE-EXPIRES", {"CERTIFICATE-REJECTED"}},
        {"QUEUE-DOWN",
         {"QUEUE-CRITICAL", "QUEUE-UNDER-REPLICATED", "MIRROR-UNSYNCED", "QUEUE-BACKLOG", "QUEUE-NO-CONSUMER",
          "LEADERS-SKEWED", "REPLICA-LAGGING", k_stream_one_replica, k_coordinator_missing, k_dead_letters}},
        {"QUEUE-CRITICAL", {k_stream_one_replica}}, // where streams do not report their members
        {"QUEUE-BACKLOG", {"QUEUE-NO-CONSUMER", k_dead_letters}},
    };
    auto const found = k_codes.find(code);
    return found == k_codes.end() ? std::vector<std::string>{} : found->second;
}

} // namespace

std::vector<Gap> gaps_of(Snapshot const& snapshot, Answers const& answers)
{
    std::vector<Gap> gaps;
    add_node_gaps(snapshot, answers, gaps);
    add_figure_gaps(snapshot, gaps);
    add_alarm_gaps(snapshot, answers, gaps);
    add_view_gaps(snapshot, answers, gaps);
    add_queue_gaps(snapshot, answers, gaps);
    add_flag_gaps(snapshot, answers, gaps);
    add_metadata_gap(snapshot, gaps);
    add_client_gap(answers, gaps);
    add_certificate_gap(snapshot, gaps);
    for (Gap& gap : gaps) {
        gap.also = from_the_same_question(gap.code);
    }
    return gaps;
}

} // namespace rmqha::health
