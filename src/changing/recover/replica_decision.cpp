#include "recover/replica_decision.hpp"

#include "base/advice.hpp"
#include "base/broker_tool.hpp"
#include "base/pattern.hpp"
#include "base/shell.hpp"
#include "erlang/eval.hpp"
#include "recover/losses.hpp"
#include "recover/sides.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>
#include <set>

namespace rmqha::recover {
namespace {

using Groups = std::vector<ReplicaGroup const*>;
using GroupKind = ReplicaGroup::Kind;
using ReplicaState = Replica::State;

constexpr std::size_t k_names_in_pattern = 100; ///< of 255 bytes each, within the limits of PCRE and of one argument
constexpr int k_member_tries = 3;               ///< a group takes one change of its members at a time

template <typename Test>
Groups groups_where(Census const& census, Test test)
{
    return census.where([&](ReplicaGroup const& group) { return group.kind != GroupKind::classic && test(group); });
}

bool has_kind(Groups const& groups, GroupKind kind)
{
    return std::ranges::contains(groups, kind, &ReplicaGroup::kind);
}

/// The nodes whose members must take part: a node in maintenance mode has stopped its own.
std::vector<std::string> nodes_in_service(Facts const& facts)
{
    std::vector<std::string> names;
    for (auto const* const node : facts.serving()) {
        if (!contains(node->drained.known(), node->name)) {
            names.push_back(node->name);
        }
    }
    return names;
}

Step grow_step(Groups const& lacking, std::string const& node)
{
    Step step{.code = "grow",
              .node = node,
              .reason = "has no replica of " + labels_of(lacking),
              .loss = {},
              .commands = {},
              .finishing = true,
              .is_checked = true,
              .expects = {.tries = k_member_tries}};
    std::map<std::string, std::vector<std::vector<std::string>>> batches; // by vhost
    for (auto const* const group : lacking) {
        if (group->kind == GroupKind::quorum) {
            auto& of_vhost = batches[group->vhost];
            if (of_vhost.empty() || of_vhost.back().size() == k_names_in_pattern) {
                of_vhost.emplace_back();
            }
            of_vhost.back().push_back(group->name);
        }
    }
    using Argv = std::vector<std::string>;
    for (auto const& [vhost, of_vhost] : batches) {
        for (auto const& names : of_vhost) {
            step.commands.push_back(
                {node, Argv{"rabbitmq-queues", "grow", node, "all", "--vhost-pattern",
                            base::pattern_for({vhost}, base::Escaping::plain_ascii), "--queue-pattern",
                            base::pattern_for(names, base::Escaping::plain_ascii)}});
        }
    }
    for (auto const* const group : lacking) {
        if (group->kind == GroupKind::stream) {
            step.commands.push_back({node, base::tool_argv({"rabbitmq-streams", "add_replica", "--vhost", group->vhost},
                                                           {group->name, node})});
        }
    }
    return step;
}

/// The quorum queues whose member on this node does not run, and that work without it.
Groups sound_without(Census const& census, std::string const& node)
{
    return groups_where(census, [&](ReplicaGroup const& group) {
        auto const* const member = group.on(node);
        auto const working = std::ranges::count_if(
            group.members, [](Replica const& one) { return one.state >= ReplicaState::follower; });
        return group.kind == GroupKind::quorum && member != nullptr && member->state == ReplicaState::stopped &&
               group.has_leader() && 2 * working > std::ssize(group.members);
    });
}

/// The leader has every confirmed message, so the damaged replica holds nothing that is needed.
Step renew_step(Groups const& queues, std::string const& node)
{
    auto step = grow_step(queues, node);
    step.code = "renew";
    step.reason = "cannot start its replica of " + labels_of(queues);
    step.expects = {};
    for (auto const* const queue : queues) {
        step.commands.insert(step.commands.begin(),
                             {node, base::tool_argv({"rabbitmq-queues", "delete_member", "--vhost", queue->vhost},
                                                    {queue->name, node})});
    }
    return step;
}

/// The nodes whose stopped members did not start when they were restored.
std::set<std::string> restored_in_vain(Census const& census, Tried const& tried)
{
    std::set<std::string> nodes;
    for (auto const& group : census.groups) {
        nodes.insert_range(group.members | std::views::transform(&Replica::node));
    }
    std::erase_if(nodes, [&](std::string const& node) {
        auto const step = restore_step(census, node);
        return !step || !tried.expectations.was_in_vain(*step);
    });
    return nodes;
}

/// The member that a quorum queue can go on from, if those that do not start keep it from having a majority: the
/// leader, or the only one that runs. Else null.
Replica const* last_working_member(ReplicaGroup const& group, std::set<std::string> const& in_vain)
{
    Replica const* best = nullptr;
    std::size_t running = 0;
    for (auto const& member : group.members) {
        if (member.state > ReplicaState::stopped) {
            best = ++running == 1 || member.state == ReplicaState::leader ? &member : best;
        } else if (member.state == ReplicaState::unknown || !in_vain.contains(member.node)) {
            return nullptr;
        }
    }
    bool const is_newest = running == 1 || group.has_leader();
    return group.kind == GroupKind::quorum && is_newest && 2 * running <= group.members.size() ? best : nullptr;
}

/// Without a majority, the damaged replica cannot be removed by a vote, and may have messages that the others lack.
std::optional<Step> forced_renew_step(Census const& census, std::string const& node, Tried const& tried)
{
    auto const in_vain = restored_in_vain(census, tried);
    auto const queues = groups_where(census, [&](ReplicaGroup const& group) {
        auto const* const member = group.on(node);
        return member != nullptr && member->state == ReplicaState::stopped &&
               last_working_member(group, in_vain) != nullptr;
    });
    if (queues.empty()) {
        return std::nullopt;
    }
    auto step = grow_step(queues, node);
    step.code = "renew";
    step.reason = fmt::format("cannot start its replica of {}, and the others are no majority", labels_of(queues));
    step.loss = "any messages that only the damaged replicas have, of " + labels_of(queues);
    step.expects = {};
    for (auto const* const queue : queues) {
        auto const& best = last_working_member(*queue, in_vain)->node;
        auto survivors = nlohmann::json::array({best});
        for (auto const& member : queue->members) {
            if (member.node != best && member.state != ReplicaState::stopped) {
                survivors.push_back(member.node);
            }
        }
        auto const batch = nlohmann::json::array({nlohmann::json::array({queue->vhost, queue->name, survivors})});
        step.commands.insert(
            step.commands.begin(),
            {{best, erlang::eval_command(erlang::k_force_quorum_queues, {batch.dump()})},
             {best, erlang::eval_command(erlang::k_delete_stray_server, {queue->vhost, queue->name, node})}});
        step.lost_queues.push_back(lost_queue(*queue, node, Loss::messages));
    }
    return step;
}

base::Advice leaderless_remedy(Groups const& groups)
{
    auto const lone = std::ranges::find_if(
        groups, [](auto const* group) { return group->kind == GroupKind::quorum && group->members.size() == 1; });
    if (lone == groups.end()) {
        return "Check the replicas: " + base::command("rmqha queue status NAME");
    }
    return base::advice(
        "If {} has lost its data, {} cannot work again: it has no other replica. Delete it, then declare it again: {}",
        (*lone)->members.front().node, label_of(**lone),
        base::command("rmqha queue delete --vhost {} {name}", (*lone)->vhost, (*lone)->name));
}

base::Advice remedy_for_members(Census const& census, std::string const& node)
{
    auto const down = groups_where(census, [&](ReplicaGroup const& group) {
        auto const* const member = group.on(node);
        return group.kind == GroupKind::quorum && !group.has_leader() && member != nullptr &&
               member->state == ReplicaState::stopped;
    });
    if (down.empty()) {
        return "See why: " + base::command("rmqha failover diagnose");
    }
    if (std::ranges::any_of(down, [](auto const* group) { return group->members.size() == 1; })) {
        return leaderless_remedy(down);
    }
    return base::advice("The other replicas have no majority. To go on from them, stop {}, and give up its data: {}",
                        node, base::command("rmqha failover recover --lost {}", node));
}

/// What keeps a group from working with all the members that it has.
std::optional<Decision> wait_for_groups(Facts const& facts, std::vector<std::string> const& nodes)
{
    auto const& census = *facts.census;
    auto const with_state = [&](std::string const& node, auto test) {
        return groups_where(census, [&](ReplicaGroup const& group) {
            auto const* const member = group.on(node);
            return member != nullptr && test(member->state);
        });
    };
    for (auto const& node : nodes) {
        auto const idle = with_state(node, [](ReplicaState state) { return state < ReplicaState::syncing; });
        if (!idle.empty()) {
            return wait_or_stuck(facts,
                                 {node, "its replica does not take part in " + labels_of(idle),
                                  "Check its log, and the replicas: " + base::command("rmqha queue status NAME")});
        }
    }
    auto const leaderless = groups_where(census, [](ReplicaGroup const& group) { return !group.has_leader(); });
    if (!leaderless.empty()) {
        return wait_or_stuck(facts, {facts.serving().front()->name, "there is no leader for " + labels_of(leaderless),
                                     leaderless_remedy(leaderless)});
    }
    for (auto const& node : nodes) {
        auto const behind = with_state(node, [](ReplicaState state) { return state == ReplicaState::syncing; });
        if (!behind.empty()) {
            auto progress = progress_of(facts.node(node));
            progress.counters[labels_of(behind)] = 0;
            return Wait{node, fmt::format("{} is catching up with {}", node, labels_of(behind)), progress};
        }
    }
    return std::nullopt;
}

bool has_lost_data(std::string const& node, Facts const& facts, Tried const& tried)
{
    return tried.renewed.contains(node) ||
           std::ranges::any_of(facts.nodes, [&](Node const& other) { return contains(other.gave_up, node); });
}

/// The steps that the census calls for, those that have not helped so far too. A group gets a member only while it has
/// a leader, and no other member is catching up.
std::vector<Step> steps_for_groups(Facts const& facts, std::vector<std::string> const& growing, Tried const& tried)
{
    std::vector<Step> steps;
    for (auto const& node : nodes_in_service(facts)) {
        if (auto step = restore_step(*facts.census, node)) {
            if (!tried.expectations.was_in_vain(*step)) {
                steps.push_back(*std::move(step));
            } else if (auto const damaged = sound_without(*facts.census, node); !damaged.empty()) {
                steps.push_back(renew_step(damaged, node));
            } else {
                steps.push_back(forced_renew_step(*facts.census, node, tried).value_or(*step));
            }
        }
    }
    for (auto const& node : growing) {
        auto const lacking = groups_where(*facts.census, [&](ReplicaGroup const& group) {
            return lacks_member(group, node, facts, tried) && group.has_leader() &&
                   std::ranges::count(group.members, ReplicaState::syncing, &Replica::state) == 0;
        });
        if (!lacking.empty()) {
            steps.push_back(grow_step(lacking, node));
        }
    }
    return steps;
}

/// One group that cannot be helped does not keep the others from being completed.
std::optional<Decision> step_for_groups(Facts const& facts, std::vector<std::string> const& growing, Tried const& tried)
{
    if (!facts.census || !facts.census->has_queues) {
        return wait_or_stuck(facts, {facts.serving().front()->name,
                                     fmt::format("cannot check whether queues and streams have their replicas{}{}",
                                                 facts.no_census.empty() ? "" : ": ", facts.no_census),
                                     "Run the same command again."});
    }
    auto const steps = steps_for_groups(facts, growing, tried);
    for (auto const& step : steps) {
        if (!tried.expectations.was_in_vain(step)) {
            return step;
        }
    }
    if (!steps.empty()) {
        auto const& node = steps.front().node;
        return wait_or_stuck(
            facts, {node, tried.expectations.failure_of(steps.front()), remedy_for_members(*facts.census, node)});
    }
    return wait_for_groups(facts, nodes_in_service(facts));
}

} // namespace

std::optional<Step> restore_step(Census const& census, std::string const& node)
{
    auto const stopped = groups_where(census, [&](ReplicaGroup const& group) {
        auto const* const member = group.on(node);
        bool const restartable = group.kind != GroupKind::metadata && group.kind != GroupKind::stream;
        return member == nullptr ? group.kind == GroupKind::coordinator
                                 : restartable && member->state == ReplicaState::stopped;
    });
    if (stopped.empty()) {
        return std::nullopt;
    }
    Step step{.code = "restore",
              .node = node,
              .reason = "runs no member of " + labels_of(stopped),
              .loss = {},
              .commands = {},
              .finishing = true,
              .is_checked = true};
    if (!std::ranges::all_of(stopped, &ReplicaGroup::is_queue)) {
        step.expects.tries = k_member_tries;
    }
    if (has_kind(stopped, GroupKind::quorum)) {
        step.commands.push_back({node, erlang::eval_command(erlang::k_restore_quorum_members)});
    }
    if (has_kind(stopped, GroupKind::coordinator)) {
        step.commands.push_back({node, erlang::eval_command(erlang::k_restore_coordinator_member)});
    }
    for (auto const* const group : stopped) {
        if (group->kind == GroupKind::service) {
            step.commands.push_back({node, erlang::eval_command(erlang::k_restore_service_member, {group->name})});
        }
    }
    return step;
}

Decision wait_or_stuck(Facts const& facts, Stuck const& stuck)
{
    auto const& known = facts.missing({stuck.node}).empty() ? stuck.node : facts.nodes.front().name;
    return facts.settled ? Decision{stuck}
                         : Decision{Wait{known, fmt::format("{}: {}", stuck.node, stuck.reason),
                                         Progress(stuck.node + stuck.reason)}};
}

bool lacks_member(ReplicaGroup const& group, std::string const& node, Facts const& facts, Tried const& tried)
{
    if ((group.kind != GroupKind::quorum && group.kind != GroupKind::stream) || group.on(node) != nullptr) {
        return false;
    }
    auto const size = group.members.size();
    if (group.declared_size && size <= *group.declared_size) {
        return size < *group.declared_size;
    }
    if (size == 1) {
        return has_lost_data(node, facts, tried) || tried.completes_single_replicas;
    }
    // By default, a stream has a replica on every node.
    auto const had_replica = [&](Node const& one) {
        return group.on(one.name) != nullptr || has_lost_data(one.name, facts, tried);
    };
    return size % 2 == 0 ||
           (group.kind == GroupKind::stream && !group.declared_size && std::ranges::all_of(facts.nodes, had_replica));
}

std::optional<Decision> step_for_members(Facts const& facts, Tried const& tried)
{
    return step_for_groups(facts, {}, tried);
}

std::optional<Decision> step_for_replicas(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (auto const stuck = facts.census ? stuck_at_lost_replicas(facts) : std::nullopt) {
        return *stuck;
    }
    auto nodes = nodes_in_service(facts);
    std::erase_if(nodes, [&](std::string const& node) {
        return !wanted.node.empty() && node != wanted.node && !tried.contains("renew", node);
    });
    std::stable_partition(nodes.begin(), nodes.end(),
                          [&](std::string const& node) { return has_lost_data(node, facts, tried); });
    auto growing = tried;
    growing.completes_single_replicas = wanted.node.empty(); // two members are worse than one
    return step_for_groups(facts, nodes, growing);
}

} // namespace rmqha::recover
