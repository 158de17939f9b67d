#include "health/gaps.hpp"

#include "base/advice.hpp"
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
            shared.add(codes::Fact::login, "AMQP login refused: " + node.amqp.reason,
                       "set --vhost to a vhost that this user may access: " +
                           base::tool_line({"rabbitmqctl", "list_user_permissions"}, {answers.user}),
                       node);
        }
        if (node.end_to_end && node.end_to_end->asked.outcome == Asked::Outcome::denied) {
            shared.add(codes::Fact::test_message,
                       "no permission for the test message: " + node.end_to_end->asked.reason,
                       "extend the configure, write and read permissions to amq.default and rmqha.end-to-end.*; "
                       "to list them: " +
                           base::tool_line({"rabbitmqctl", "list_user_permissions"}, {answers.user}),
                       node);
        }
        // It has closed its ports, which is no reason to check plugins or passwords.
        bool const drained = node.state == NodeState::draining;
        auto const remedy = [&](auto const& answer) {
            return drained ? "take the node out of maintenance mode to check this: " +
                                 base::command("rmqha cluster revive {}", node.label())
                           : remedy_for(answer, answers);
        };
        if (!node.memory_used) {
            shared.add(codes::Fact::node_metrics, "memory, disk and descriptors not known: " + reason_of(told.nodes),
                       remedy(told.nodes), node);
        }
        if (auto const* problem = problem_of(told.stopped_vhosts); problem != nullptr) {
            if (problem->kind == Problem::Kind::not_supported) {
                skipped_vhosts = true;
            } else {
                shared.add(codes::Fact::vhosts, "vhosts not known: " + problem->reason, remedy(told.stopped_vhosts),
                           node);
            }
        }
        if (node.amqp.outcome == Asked::Outcome::refused && !node.listening && !drained) {
            shared.add(codes::Fact::listeners, "listeners not known: " + reason_of(told.listening),
                       remedy(told.listening), node);
        }
        if (!node.memory_alarm) {
            shared.add(codes::Fact::alarms, "alarms not known: " + reason_of(told.alarms), remedy(told.alarms), node);
        }
    }
    shared.move_to(gaps);
    if (skipped_vhosts) {
        gaps.push_back(
            skipped_gap_of(codes::Fact::vhosts, "cluster", "this broker does not report which vhosts are running"));
    }
}

/// Figures that one node lacks, or every node of this broker, though the others are there.
void add_figure_gaps(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    NodeGaps shared;
    bool any_told = false;
    bool sockets_told = false;
    for (Node const& node : snapshot.nodes) {
        if (node.up() && !node.memory_used && node.address.empty()) { // add_node_gaps() has the configured ones
            shared.add(codes::Fact::node_metrics,
                       "memory, disk and descriptors not known: the other nodes do not report them",
                       "enable the plugin rabbitmq_management_agent there, or add the node with --node", node);
        }
        if (!node.up() || !node.memory_used) {
            continue;
        }
        any_told = true;
        sockets_told = sockets_told || node.sockets_total > 0U;
        if (!node.disk_free) {
            shared.add(codes::Fact::disk_space, "free disk space not known: the node's disk monitor reports none",
                       "check its log for messages of the disk monitor", node);
        }
    }
    shared.move_to(gaps);
    if (any_told && !sockets_told) {
        gaps.push_back(skipped_gap_of(codes::Fact::sockets, "cluster", "this broker does not count sockets"));
    }
}

/// A node whose word on alarms cannot be read, or does not tell which there are: what its figures say of them may be
/// seconds old.
void add_alarm_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto const& told = answers.nodes[i].alarms;
        if (auto const* problem = problem_of(told); problem != nullptr && problem->kind == Problem::Kind::unreadable) {
            gaps.push_back(gap_of(codes::Fact::alarms, snapshot.nodes[i].object(),
                                  "its list of alarms cannot be read: " + problem->reason));
        }
        auto const* alarms = value_of(told);
        for (auto const& alarm : alarms != nullptr ? *alarms : std::vector<management::Alarm>{}) {
            bool const known = std::ranges::find(snapshot.nodes, alarm.node, &Node::name) != snapshot.nodes.end();
            if (!known || (alarm.resource != "memory" && alarm.resource != "disk space")) {
                gaps.push_back(
                    gap_of(codes::Fact::alarms, snapshot.nodes[i].object(),
                           fmt::format("it reports an unknown alarm: \"{}\" on \"{}\"", alarm.resource, alarm.node)));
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
        gaps.push_back(gap_of(codes::Fact::feature_flags, "cluster", "feature flags not known: " + problem->reason,
                              may_not ? std::string() : remedy_for(problem, answers)));
        gaps.back().skipped = may_not || problem->kind == Problem::Kind::not_supported;
    }
}

void add_metadata_gap(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    auto const* const problem = problem_of(snapshot.khepri);
    if (auto const minority = minority_of(snapshot); minority && problem != nullptr) {
        gaps.push_back(
            gap_of(codes::Fact::metadata_store, "cluster",
                   fmt::format("only {} of {} nodes are connected, too few if the metadata store is Khepri; that "
                               "is not known: {}",
                               minority->connected, minority->all, problem->reason),
                   "bring back the other nodes"));
    }
}

/// Rates are only there when the broker collects statistics, and not everybody may see them.
void add_client_gap(Answers const& answers, std::vector<Gap>& gaps)
{
    auto const& totals = answers.cluster.client_totals;
    if (auto const* const problem = totals ? problem_of(*totals) : nullptr) {
        gaps.push_back(
            skipped_gap_of(codes::Fact::client_totals, "clients", "client activity not known: " + problem->reason));
    }
    if (auto const& problem = answers.cluster.clients_unlisted) {
        gaps.push_back(gap_of(codes::Fact::client_list, "clients",
                              "connections and channels of each client not known: " + problem->reason,
                              answers.cluster.may_hide_leak
                                  ? "if that many are expected, set --client-connections-max above their number"
                                  : remedy_for(&*problem, answers)));
        gaps.back().skipped = problem->kind == Problem::Kind::not_supported && !answers.cluster.may_hide_leak;
    }
}

void add_certificate_gap(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    if (std::none_of(snapshot.nodes.begin(), snapshot.nodes.end(),
                     [](Node const& node) { return node.amqp_certificate_days || node.management_certificate_days; })) {
        gaps.push_back(skipped_gap_of(codes::Fact::certificates, "cluster", "no connection uses TLS"));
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
        gaps.push_back(gap_of(codes::Fact::partitions, "cluster", "partitions not known: " + reason_of(quiet->nodes),
                              remedy_for(quiet->nodes, answers)));
    } else if (views["management"] > 0) {
        if (!partitions_told) {
            gaps.push_back(
                skipped_gap_of(codes::Fact::partitions, "cluster", "this broker does not report partitions"));
        }
        if (!maintenance_told) {
            gaps.push_back(
                skipped_gap_of(codes::Fact::maintenance, "cluster", "this broker does not report maintenance mode"));
        }
    }
    if (up > 1 && views["management"] < 2 && views["metrics"] < 2 && quiet != nullptr) {
        gaps.push_back(gap_of(codes::Fact::views, "cluster",
                              "fewer than two nodes reported which peers they see: " + reason_of(quiet->nodes),
                              remedy_for(quiet->nodes, answers)));
    }
}

} // namespace

Gap gap_of(codes::Fact fact, Object object, std::string reason, base::Advice remedy)
{
    auto const unchecked = codes::needing(fact);
    return {.code = unchecked.front(),
            .object = std::move(object),
            .reason = std::move(reason),
            .remedy = std::move(remedy),
            .also = {unchecked.begin() + 1, unchecked.end()},
            .fact = fact};
}

Gap skipped_gap_of(codes::Fact fact, Object object, std::string reason, base::Advice remedy)
{
    auto gap = gap_of(fact, std::move(object), std::move(reason), std::move(remedy));
    gap.skipped = true;
    return gap;
}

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
    return gaps;
}

} // namespace rmqha::health
