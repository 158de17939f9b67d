#include "health/queues.hpp"

#include "base/units.hpp"
#include "flow/behaviors.hpp"
#include "health/members.hpp"
#include "policy/effective.hpp"
#include "release/features.hpp"
#include "topology/dead_letters.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace rmqha::health {
namespace {

template <typename Value>
void fill(base::Told<Value>& target, base::Told<Value> const& value)
{
    if (!target) {
        target = value;
    }
}

/// Copies that policies ask for.
class WantedCopies {
public:
    WantedCopies(std::vector<management::Policy> policies, std::string const& version) : m_policies(std::move(policies))
    {
        if (std::ranges::any_of(m_policies, [](auto const& policy) { return policy.definition.contains(k_size); })) {
            m_evaluator.emplace(m_policies, policy::rules_of(version));
        }
    }

    /// Of mirrors; nothing when it has none. `members`: nodes of the cluster, which is what "all" means.
    std::optional<int> of_mirrored(management::Queue const& queue, int members) const
    {
        auto const policy = std::ranges::find_if(m_policies, [&](auto const& one) {
            return one.vhost == queue.vhost && one.name == queue.policy && one.ha_mode;
        });
        if (policy == m_policies.end() || queue.exclusive) {
            return std::nullopt;
        }
        return policy->copies ? *policy->copies : members;
    }

    /// Of a quorum queue, whose policy is not in the listing without statistics.
    std::optional<int> of_quorum(management::Queue const& queue) const
    {
        if (!m_evaluator) {
            return std::nullopt;
        }
        auto const definition =
            m_evaluator->effective({.vhost = queue.vhost, .name = queue.name, .type = queue.type, .arguments = {}})
                .definition;
        auto const size = definition.find(k_size);
        auto const number = size == definition.end() ? std::nullopt : base::parse_integer(size->second, 0, 1000);
        return number ? std::optional(static_cast<int>(*number)) : std::nullopt;
    }

private:
    static constexpr char const* k_size = "target-group-size";
    std::vector<management::Policy> m_policies;
    std::optional<policy::Evaluator> m_evaluator; ///< where a policy is about quorum queues' size
};

/// Copies the queue's policy or arguments ask for, as far as the cluster has nodes for them. A quorum queue that asks
/// for no number wants the broker's default.
std::optional<int> wanted_replicas(management::Queue const& queue, WantedCopies const& policies, int members)
{
    auto const of_policy = queue.type == "classic"  ? policies.of_mirrored(queue, members)
                           : queue.type == "quorum" ? policies.of_quorum(queue)
                                                    : std::nullopt;
    constexpr int k_default_group_size = 3;
    auto wanted = std::max<std::optional<int>>(queue.group_size, of_policy);
    if (!wanted && queue.type == "quorum") {
        wanted = k_default_group_size;
    }
    return wanted ? std::optional(std::min(*wanted, members)) : std::nullopt;
}

/// Up to RabbitMQ 3.11 streams stay where they are, and queues of plugins on every version.
bool is_rebalanced(management::Queue const& queue, std::string const& version)
{
    return queue.type == "quorum" || (queue.mirrors && !queue.mirrors->empty()) ||
           (queue.type == "stream" && release::has(version, release::Feature::stream_rebalancing));
}

void add_depths(std::vector<Queue>& queues, Snapshot const& snapshot, Answers const& answers)
{
    std::map<std::string, management::QueueDepths const*> told;
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        if (auto const* depths = value_of(answers.nodes[i].depths)) {
            told[snapshot.nodes[i].name] = depths;
        }
    }
    std::map<std::pair<std::string, std::string>, management::Queue const*> counted;
    if (answers.cluster.statistics) {
        if (auto const* statistics = value_of(*answers.cluster.statistics)) {
            for (auto const& queue : *statistics) {
                counted[{queue.vhost, queue.name}] = &queue;
            }
        }
    }
    for (Queue& queue : queues) {
        std::pair const key(queue.vhost, queue.name);
        if (auto const leader = told.find(queue.leader); leader != told.end()) {
            if (auto const depth = leader->second->find(key); depth != leader->second->end()) {
                queue.messages = depth->second.messages;
                queue.messages_ready = depth->second.messages_ready;
                queue.messages_unacknowledged = depth->second.messages_unacknowledged;
                queue.consumers = depth->second.consumers;
            }
        }
        if (auto const found = counted.find(key); found != counted.end()) {
            fill(queue.messages, found->second->messages);
            fill(queue.messages_ready, found->second->messages_ready);
            fill(queue.messages_unacknowledged, found->second->messages_unacknowledged);
            fill(queue.consumers, found->second->consumers);
        }
        auto const letters = answers.cluster.dead_letters.find(key);
        if (letters != answers.cluster.dead_letters.end()) {
            queue.dead_letters = letters->second;
        }
    }
}

/// Figures of different nodes are of different moments: who seems ahead of the leader is not behind it.
void add_lags(std::vector<Queue>& queues, Snapshot const& snapshot, Answers const& answers)
{
    std::map<std::string, management::RaftLogs const*> told;
    for (std::size_t i = 0; i < answers.nodes.size(); ++i) {
        auto const& raft = answers.nodes[i].raft;
        if (auto const* logs = raft ? value_of(*raft) : nullptr) {
            told[snapshot.nodes[i].name] = logs;
        }
    }
    for (Queue& queue : queues) {
        std::pair const key(queue.vhost, queue.name);
        auto const leader = told.find(queue.leader);
        if (queue.type != "quorum" || leader == told.end() || leader->second->count(key) == 0) {
            continue;
        }
        auto const committed = leader->second->at(key).committed;
        for (std::string const& member : queue.members) {
            auto const node = told.find(member);
            if (member == queue.leader || node == told.end() || node->second->count(key) == 0) {
                continue;
            }
            auto const applied = node->second->at(key).applied;
            queue.lags[member] = committed > applied ? committed - applied : 0;
        }
    }
}

/// The node that listed the queues calls members online only if it reaches their nodes, whatever Mnesia says.
void add_members_across_partition(Snapshot& snapshot)
{
    auto const partitioned = mnesia_partitioned(snapshot);
    for (Queue& queue : *snapshot.queues) {
        std::ranges::copy_if(taking_part(queue), std::back_inserter(queue.across_partition),
                             [&](auto const& node) { return partitioned.contains(node); });
    }
}

/// Whether queues live on nodes of which nobody said whether they run: they would all look down.
bool lacks_word_on_nodes(Snapshot const& snapshot)
{
    auto const unheard_of = [&](std::string const& name) {
        return !name.empty() && std::ranges::find(snapshot.nodes, name, &Node::name) == snapshot.nodes.end();
    };
    return std::ranges::none_of(snapshot.nodes, [](Node const& node) { return node.view.has_value(); }) &&
           std::ranges::any_of(*snapshot.queues, [&](Queue const& queue) {
               return unheard_of(queue.leader) || std::ranges::any_of(queue.members, unheard_of);
           });
}

void mark_delay_queues(std::vector<Queue>& queues, flow::Behaviors behaviors)
{
    for (Queue& queue : queues) {
        queue.delays =
            queue.messages > 0U && queue.consumers == 0U && topology::is_delay_queue(behaviors.queue_of(queue).behavior);
    }
}

bool lacks_permission(management::Problem const* problem)
{
    return problem != nullptr && problem->kind == management::Problem::Kind::permission;
}

} // namespace

std::vector<std::string> const& taking_part(management::Queue const& queue)
{
    return queue.online ? *queue.online : queue.members;
}

void add_queues(Snapshot& snapshot, Answers& answers, int members)
{
    auto& cluster = answers.cluster;
    if (!cluster.queues) {
        snapshot.queues_source = "not asked";
        return;
    }
    auto* const queues = std::get_if<std::vector<management::Queue>>(&*cluster.queues);
    if (queues == nullptr) {
        snapshot.queues_source = problem_of(*cluster.queues)->reason;
        snapshot.queues_denied = lacks_permission(problem_of(*cluster.queues));
        return;
    }
    auto const* const told = value_of(cluster.policies);
    auto const versioned = std::ranges::find_if(snapshot.nodes, [](Node const& node) { return !node.version.empty(); });
    auto const version = versioned == snapshot.nodes.end() ? std::string() : versioned->version;
    WantedCopies const policies(told != nullptr ? *told : std::vector<management::Policy>{}, version);
    snapshot.queues.emplace().reserve(queues->size());
    for (management::Queue& queue : *queues) {
        auto const wanted = wanted_replicas(queue, policies, members);
        bool const rebalanced = is_rebalanced(queue, version);
        snapshot.queues->push_back({std::move(queue), rebalanced, wanted});
    }
    *queues = std::vector<management::Queue>(); // "= {}" would keep its memory
    if (lacks_word_on_nodes(snapshot)) {
        snapshot.queues.reset();
        snapshot.queues_source = "no node reported which nodes are running";
        snapshot.queues_denied = lacks_permission(problem_of(cluster_nodes(answers)));
        return;
    }
    snapshot.queues_source = "management at " + cluster.queues_asked;
    add_members_across_partition(snapshot);
    add_depths(*snapshot.queues, snapshot, answers);
    mark_delay_queues(*snapshot.queues, {version, told != nullptr ? *told : std::vector<management::Policy>{}});
    add_lags(*snapshot.queues, snapshot, answers);
    snapshot.depths_source = cluster.statistics ? "management at " + cluster.queues_asked : "metrics";
}

} // namespace rmqha::health
