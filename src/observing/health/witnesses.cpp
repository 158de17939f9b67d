#include "health/witnesses.hpp"

#include "health/members.hpp"
#include "health/queues.hpp"
#include "health/raft_status.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

namespace rmqha::health {
namespace {

using management::Queue;
using management::QueueCheck;
using management::QueueKey;

/// The checks are about the loss of one node: a queue that survives two may have a dead member without a word from
/// them.
constexpr std::size_t k_most_checked = 4;

QueueKey key_of(Queue const& queue)
{
    return {queue.vhost, queue.name};
}

bool has_majority(Queue const& queue)
{
    return taking_part(queue).size() > queue.members.size() / 2;
}

bool has_spare_member(Queue const& queue)
{
    return taking_part(queue).size() > queue.members.size() / 2 + 1;
}

bool objects(QueueCheck const* check, Queue const& queue)
{
    return check != nullptr && !check->queues.empty() && check->queues.contains(key_of(queue));
}

/// The checks of nodes that have a member of a queue: others find no leader of it.
class Checks {
public:
    Checks(Answers const& answers, std::vector<NodeChecks> const& checks)
    {
        auto const names = names_of(answers, members_told(answers));
        for (std::size_t i = 0; i < checks.size(); ++i) {
            auto const& [critical, without_leader] = checks[i];
            auto const* const members = value_of(answers.nodes[i].nodes);
            m_partitioned = m_partitioned || (members != nullptr && std::ranges::any_of(*members, [](auto const& one) {
                                                  return !one.partitions.known().empty();
                                              }));
            m_nodes.push_back({.name = names[i],
                               .critical = critical ? value_of(*critical) : nullptr,
                               .without_leader = without_leader ? value_of(*without_leader) : nullptr});
        }
    }

    /// Whether a node reports that the queue needs it.
    bool critical(Queue const& queue) const
    {
        return std::ranges::any_of(m_nodes, [&](Node const& node) { return objects(node.critical, queue); });
    }
    /// The nodes that report that it does not need them.
    std::vector<std::string> dispensable(Queue const& queue) const
    {
        std::vector<std::string> names;
        for (Node const& node : m_nodes) {
            if (node.critical != nullptr && std::ranges::contains(queue.members, node.name) &&
                !objects(node.critical, queue)) {
                names.push_back(node.name);
            }
        }
        return names;
    }
    /// Whether all find no leader: one whose own member has died knows of none.
    bool leaderless(Queue const& queue) const
    {
        bool asked = false;
        for (Node const& node : m_nodes) {
            if (node.without_leader != nullptr && std::ranges::contains(queue.members, node.name)) {
                if (!objects(node.without_leader, queue)) {
                    return false;
                }
                asked = true;
            }
        }
        return asked;
    }
    /// Whether any would have reported that the queue needs it. In a partition of Mnesia, nodes go by stale records.
    bool cover(Queue const& queue) const
    {
        return !m_partitioned && std::ranges::any_of(m_nodes, [&](Node const& node) {
            return node.critical != nullptr && std::ranges::contains(queue.members, node.name);
        });
    }

private:
    struct Node {
        std::string name;
        QueueCheck const* critical;
        QueueCheck const* without_leader;
    };
    std::vector<Node> m_nodes;
    bool m_partitioned = false;
};

void take_leader(Queue& queue, std::string const& leader)
{
    queue.leader = leader;
    if (leader.empty()) {
        queue.state = "down";
    }
}

/// Asks the members of each. Returns those that could not say.
std::vector<Queue*> ask_one_by_one(std::vector<Queue*> const& queues, RaftMetrics& metrics, Asker& asker)
{
    auto const statuses = ask_for_raft_status(queues, asker);
    std::vector<Queue*> open;
    for (std::size_t i = 0; i < queues.size(); ++i) {
        auto const* const members = value_of(statuses[i]);
        auto const quorum = members != nullptr ? management::quorum_of(*members) : std::nullopt;
        if (quorum) {
            queues[i]->online = quorum->online;
            take_leader(*queues[i], quorum->leader);
            metrics.complete(*queues[i], *members);
        } else {
            open.push_back(queues[i]);
        }
    }
    return open;
}

/// By what the queues' leaders counted in the last 5 s: the worse of both counts.
void count_members(std::vector<Queue*> const& queues, Asker& asker)
{
    auto const answer = management::read_online_members(asker.ask({management::path::k_online_members}).front());
    auto const* const counts = value_of(answer);
    for (Queue* const queue : queues) {
        if (counts == nullptr || !counts->contains(key_of(*queue))) {
            queue->online.reset();
            continue;
        }
        auto const& counted = counts->at(key_of(*queue));
        auto online = taking_part(*queue);
        std::erase_if(online, [&](std::string const& node) { return !std::ranges::contains(counted, node); });
        queue->online = std::move(online);
    }
}

/// RabbitMQ 3.13 calls every member a voter in a queue's status. Its checks know better: one without a vote is counted
/// only by its own node, which is therefore the only one that does not object.
void drop_non_voters(Queue& queue, Checks const& checks)
{
    if (!checks.cover(queue) || !checks.critical(queue) || !has_spare_member(queue)) {
        return;
    }
    auto const non_voters = checks.dispensable(queue);
    auto online = taking_part(queue);
    std::erase_if(online, [&](std::string const& node) { return std::ranges::contains(non_voters, node); });
    queue.online = std::move(online);
    if (has_spare_member(queue) || !has_majority(queue) || std::ranges::contains(non_voters, queue.leader)) {
        queue.online.reset();
    }
}

/// Queues that seem to have a majority, and may have none.
struct Doubts {
    std::vector<Queue*> askable; ///< all of their members' nodes run
    std::vector<Queue*> others;
    std::set<Queue*> leaderless; ///< of both, those that also lack a leader
    /// The checks find no fault with these, but a member has no Raft metrics. Only the queue knows how far it is.
    std::vector<Queue*> without_metrics;
};

Doubts doubts_about(std::vector<Queue>& queues, Checks const& checks, RaftMetrics const& metrics)
{
    Doubts doubts;
    for (auto& queue : queues) {
        if (queue.type == "stream" && has_spare_member(queue) && checks.critical(queue)) {
            doubts.others.push_back(&queue);
        }
        if (queue.type != "quorum" || !has_majority(queue)) {
            continue;
        }
        bool const leaderless = checks.leaderless(queue);
        if (leaderless) {
            doubts.leaderless.insert(&queue);
        }
        if (leaderless || checks.critical(queue) || !checks.cover(queue) || queue.members.size() > k_most_checked) {
            bool const all_run = taking_part(queue).size() == queue.members.size();
            (all_run ? doubts.askable : doubts.others).push_back(&queue);
        } else if (metrics.lack_member_of(queue) && doubts.without_metrics.size() < k_most_raft_statuses) {
            doubts.without_metrics.push_back(&queue);
        }
    }
    return doubts;
}

} // namespace

bool may_run_checks(Answers const& answers, NodeAnswers const& node)
{
    auto const names = names_of(answers, members_told(answers));
    auto const is_down = [&](std::string const& name) {
        auto const place = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
        return place < names.size() && answers.nodes[place].login.asked.outcome == Asked::Outcome::refused &&
               value_of(answers.nodes[place].whoami) == nullptr;
    };
    auto const* const members = value_of(node.nodes);
    return members != nullptr &&
           std::ranges::all_of(*members, [&](auto const& member) { return member.running || is_down(member.name); });
}

void hear_members(Answers& answers, std::vector<NodeChecks> const& node_checks, Asker& asker)
{
    auto& told = answers.cluster.queues;
    auto* const queues = told ? std::get_if<std::vector<management::Queue>>(&*told) : nullptr;
    if (queues == nullptr || !may_list_the_dead(answers)) {
        return;
    }
    Checks const checks(answers, node_checks);
    RaftMetrics metrics(answers);
    auto doubts = doubts_about(*queues, checks, metrics);
    bool const few = doubts.askable.size() <= k_most_raft_statuses;
    auto open = few ? ask_one_by_one(doubts.askable, metrics, asker) : doubts.askable;
    for (management::Queue* const queue : doubts.askable) {
        if (few && !std::ranges::contains(open, queue)) {
            drop_non_voters(*queue, checks);
        }
    }
    open.insert(open.end(), doubts.others.begin(), doubts.others.end());
    if (!open.empty()) {
        count_members(open, asker);
    }
    for (management::Queue* const queue : open) {
        if (doubts.leaderless.contains(queue)) {
            take_leader(*queue, {});
        }
        if (checks.critical(*queue) && has_spare_member(*queue)) {
            queue->online.reset(); // the checks know better, and not who it is
        }
    }
    ask_one_by_one(doubts.without_metrics, metrics, asker); // without an answer, the checks' word stands
}

} // namespace rmqha::health
