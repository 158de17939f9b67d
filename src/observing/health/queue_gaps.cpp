#include "base/advice.hpp"
#include "base/shell.hpp"
#include "base/units.hpp"
#include "health/findings.hpp"
#include "health/gap_reasons.hpp"
#include "health/members.hpp"
#include "health/permissions.hpp"
#include "health/queues.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace rmqha::health {
namespace {

using management::Problem;

/// Without policies nobody knows how many copies they ask for.
void add_policy_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    auto const& policies = answers.cluster.policies;
    if (problem_of(policies) != nullptr && snapshot.queues) {
        gaps.push_back(gap_of(codes::Fact::policies, "queues",
                              "number of replicas set by policies not known: " + reason_of(policies),
                              remedy_for(policies, answers)));
    }
}

/// Quorum queues with online followers of which no lag is known. Before RabbitMQ 3.13 that is usual for idle queues.
std::uint64_t count_unknown_lags(Snapshot const& snapshot, Answers const& answers)
{
    auto const lacks_lags = [](Queue const& queue) {
        return queue.type == "quorum" && !queue.leader.empty() && taking_part(queue).size() > 1 && queue.lags.empty();
    };
    bool const all_answered = std::ranges::all_of(
        answers.nodes, [](NodeAnswers const& node) { return node.raft && value_of(*node.raft) != nullptr; });
    if (!all_answered || answers.nodes.size() < snapshot.nodes.size() || !may_list_the_dead(answers)) {
        return 0; // other gaps cover nodes that did not answer
    }
    return static_cast<std::uint64_t>(std::ranges::count_if(*snapshot.queues, lacks_lags));
}

/// How far a member is only its own node tells.
void add_lag_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    NodeGaps shared;
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto const& raft = answers.nodes[i].raft;
        auto const* problem = raft ? problem_of(*raft) : nullptr;
        if (problem == nullptr || !snapshot.nodes[i].up()) {
            continue;
        }
        if (problem->kind == Problem::Kind::not_supported) {
            gaps.push_back(
                skipped_gap_of(codes::Fact::raft_logs, "cluster", "this broker does not report how far members lag"));
            break;
        }
        shared.add(codes::Fact::raft_logs, "lag of its members not known: " + problem->reason,
                   remedy_for(*raft, answers), snapshot.nodes[i]);
    }
    shared.move_to(gaps);
    // Answered, and in a way nobody here understands: brokers have called these metrics by different names.
    bool const asked = std::ranges::any_of(
        answers.nodes, [](NodeAnswers const& node) { return node.raft && value_of(*node.raft) != nullptr; });
    auto const replicated = [](Queue const& queue) { return queue.type == "quorum" && queue.members.size() > 1; };
    if (asked && snapshot.queues && std::ranges::any_of(*snapshot.queues, replicated) &&
        std::ranges::all_of(*snapshot.queues, [](Queue const& queue) { return queue.lags.empty(); })) {
        gaps.push_back(gap_of(codes::Fact::raft_logs, "queues", "no node reported how far members lag"));
    } else if (auto const count = asked && snapshot.queues ? count_unknown_lags(snapshot, answers) : 0; count > 0) {
        gaps.push_back(
            gap_of(codes::Fact::raft_logs, "queues",
                   fmt::format("lag not known for {} without Raft metrics", base::counted(count, "quorum queue")),
                   base::command("rabbitmq-queues quorum_status NAME")));
        gaps.back().partial = true;
    }
}

bool sees_everything(Answers const& answers)
{
    return std::any_of(answers.nodes.begin(), answers.nodes.end(), [](NodeAnswers const& node) {
        auto const* who = value_of(node.whoami);
        return who != nullptr && std::count(who->tags.begin(), who->tags.end(), "administrator") > 0;
    });
}

/// Nodes whose queues the statistics that were answered tell of, but for those made just now. One without a management
/// agent has none, nor figures of itself.
std::set<std::string> nodes_in_statistics(Answers const& answers)
{
    std::set<std::string> names;
    auto const& statistics = answers.cluster.statistics;
    auto const* const queues = statistics ? value_of(*statistics) : nullptr;
    if (queues == nullptr ||
        std::ranges::none_of(*queues, [](auto const& queue) { return queue.messages.has_value(); })) {
        return names;
    }
    for (NodeAnswers const& node : answers.nodes) {
        auto const* const members = value_of(node.nodes);
        for (auto const& member : members != nullptr ? *members : std::vector<management::Node>{}) {
            if (member.memory_used) {
                names.insert(member.name);
            }
        }
    }
    return names;
}

void add_depth_gap(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    auto told = nodes_in_statistics(answers);
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        if (value_of(answers.nodes[i].depths) != nullptr) {
            told.insert(snapshot.nodes[i].name);
        }
    }
    // Queues that are down have no depth, and their finding says so. Nor has one that was made just now.
    auto const unknown = std::ranges::count_if(*snapshot.queues, [&](Queue const& queue) {
        return !queue.messages && snapshot.running.contains(queue.leader) && !told.contains(queue.leader);
    });
    if (unknown == 0) {
        return;
    }
    auto const& statistics = answers.cluster.statistics;
    gaps.push_back(
        gap_of(codes::Fact::lengths, "queues",
               fmt::format("messages and consumers of {} of {} queues not known: {}", unknown, snapshot.queues->size(),
                           statistics ? reason_of(*statistics) : "the nodes of their leaders were not queried"),
               statistics ? remedy_for(*statistics, answers) : "add these nodes with --node"));
}

void add_dead_letter_gap(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    for (Queue const& queue : *snapshot.queues) {
        if (auto const* const problem = queue.dead_letters ? problem_of(*queue.dead_letters) : nullptr) {
            gaps.push_back(gap_of(codes::Fact::dead_letters, "queues",
                                  fmt::format("cannot check whether dead letters are filling {}: {}",
                                              queue_label(queue), problem->reason),
                                  remedy_for(problem, answers)));
            return;
        }
    }
}

void add_stream_replica_gap(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    auto const count = std::ranges::count_if(*snapshot.queues, [](Queue const& queue) {
        return queue.type == "stream" && !queue.members.empty() && !queue.online;
    });
    if (count > 0) {
        gaps.push_back(gap_of(codes::Fact::stream_members, "queues",
                              fmt::format("{}: the broker reports that replicas are offline, but not which",
                                          base::counted(static_cast<std::uint64_t>(count), "stream")),
                              base::command("rabbitmq-streams stream_status NAME")));
        gaps.back().partial = true;
    }
}

void add_coordinator_gap(Snapshot const& snapshot, std::vector<Gap>& gaps)
{
    auto const is_stream = [](Queue const& queue) { return queue.type == "stream"; };
    if (!snapshot.stream_coordinator.has_majority && std::ranges::any_of(*snapshot.queues, is_stream)) {
        gaps.push_back(gap_of(codes::Fact::members, "queues",
                              "the nodes did not report whether the stream coordinator still has a majority",
                              "bring back the nodes that are down"));
        gaps.back().partial = true;
    }
}

void add_list_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    auto const& cluster = answers.cluster;
    if (!cluster.queues) {
        return;
    }
    if (!snapshot.queues) {
        bool const listed = value_of(*cluster.queues) != nullptr;
        gaps.push_back(
            gap_of(codes::Fact::queue_list, "queues",
                   listed ? "state of the queues not known: " + snapshot.queues_source
                          : "location of the queues not known: " + snapshot.queues_source,
                   listed ? remedy_for(cluster_nodes(answers), answers) : remedy_for(*cluster.queues, answers)));
        return;
    }
    if (auto const* const problem = problem_of(cluster.hidden_vhosts)) {
        gaps.push_back(gap_of(codes::Fact::queue_list, "queues",
                              "cannot check whether queues are hidden from this user: " + problem->reason,
                              remedy_for(cluster.hidden_vhosts, answers)));
        gaps.back().partial = true;
    } else if (auto const& hidden = *value_of(cluster.hidden_vhosts); !hidden.empty()) {
        gaps.push_back(gap_of(codes::Fact::queue_list, "queues",
                              fmt::format("user may not list the queues of vhost \"{}\"{}", *hidden.begin(),
                                          hidden.size() > 1 ? fmt::format(" and {} more", hidden.size() - 1) : ""),
                              permission_remedy(answers.user)));
        gaps.back().partial = true;
    } else if (snapshot.queues->empty() && !sees_everything(answers)) {
        // A list that is empty for want of permissions looks like a cluster without queues.
        std::uint64_t const count = queues_counted(answers);
        if (count > 0) {
            gaps.push_back(
                gap_of(codes::Fact::queue_list, "queues",
                       fmt::format("user sees no queues, but the nodes have {}: no permission on their vhosts", count),
                       permission_remedy(answers.user)));
        }
    }
    auto const untold = std::ranges::count_if(
        *snapshot.queues, [](Queue const& queue) { return queue.type == "stream" && queue.members.empty(); });
    if (untold > 0 && std::ranges::any_of(snapshot.nodes, [](Node const& node) { return !node.up(); })) {
        gaps.push_back(gap_of(codes::Fact::stream_members, "queues",
                              fmt::format("{} {}: this broker does not report whether enough members are online",
                                          untold, untold == 1 ? "stream" : "streams"),
                              base::command("rabbitmq-streams stream_status NAME")));
        gaps.back().partial = true;
    } else if (untold > 0) {
        gaps.push_back(skipped_gap_of(codes::Fact::stream_replicas, "queues",
                                      "this broker does not list the replicas of streams",
                                      base::command("rabbitmq-streams stream_status NAME")));
    }
    auto const unheard = std::ranges::count_if(*snapshot.queues, [](Queue const& queue) {
        return queue.type == "quorum" && !queue.members.empty() && !queue.online;
    });
    if (unheard > 0) {
        gaps.push_back(gap_of(codes::Fact::members, "queues",
                              fmt::format("cannot confirm that {} quorum {} a majority: the broker has no current "
                                          "statistics of the members",
                                          unheard, unheard == 1 ? "queue has" : "queues have"),
                              "check again in a few seconds, or ask the members: " +
                                  base::command("rabbitmq-queues quorum_status NAME")));
        gaps.back().partial = true;
    }
    add_stream_replica_gap(snapshot, gaps);
    add_coordinator_gap(snapshot, gaps);
    add_depth_gap(snapshot, answers, gaps);
    add_dead_letter_gap(snapshot, answers, gaps);
}

} // namespace

void add_queue_gaps(Snapshot const& snapshot, Answers const& answers, std::vector<Gap>& gaps)
{
    add_list_gaps(snapshot, answers, gaps);
    add_policy_gaps(snapshot, answers, gaps);
    add_lag_gaps(snapshot, answers, gaps);
}

} // namespace rmqha::health
