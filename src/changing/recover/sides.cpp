#include "recover/sides.hpp"

#include "base/advice.hpp"
#include "recover/pod_decision.hpp"
#include "recover/replacement.hpp"
#include "recover/sides_advice.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using NodeNames = std::vector<std::string>;

bool have_other_ids(Node const& one, Node const& other)
{
    return one.cluster_id && other.cluster_id && *one.cluster_id != *other.cluster_id;
}

bool have_diverged(Node const& one, Node const& other)
{
    return have_other_ids(one, other) && contains(one.members, other.name) && contains(other.members, one.name);
}

base::Told<std::chrono::seconds> age_of_side(Side const& side)
{
    return (*std::ranges::max_element(side, {}, &Node::data_age))->data_age;
}

bool has_given_up(Side const& side)
{
    return std::ranges::any_of(side, [](Node const* node) { return !node->gave_up.empty(); });
}

bool has_queues(Side const& side)
{
    return !side.front()->queues.known().empty();
}

bool is_older(Side const& side, Side const& other)
{
    auto const age = age_of_side(other);
    return age && age_of_side(side) > *age + k_same_age;
}

/// Whether `other` began anew after `side`. On hosts, age alone does not show that: a cluster that has removed its
/// oldest node is younger than that node, too, but has the same cluster ID.
bool is_origin(Side const& side, Side const& other)
{
    bool const is_new = other.front()->places.platform == runner::Platform::kubernetes ||
                        have_other_ids(*side.front(), *other.front()) || (other.front()->queues && !has_queues(other));
    return began_after(*other.front(), *side.front()) ||
           (is_new && is_older(side, other) && !began_after(*side.front(), *other.front()));
}

/// The one that has given up the others, else the oldest, else the only one with queues. Null: none of that is known.
Side const* side_with_the_data(std::vector<Side> const& sides)
{
    auto const only = [&sides](auto const& test) {
        return std::ranges::count_if(sides, test) == 1 ? &*std::ranges::find_if(sides, test) : nullptr;
    };
    auto const* found = only([](Side const& side) { return has_given_up(side); });
    found = found != nullptr ? found : only([&sides](Side const& side) {
        return std::ranges::all_of(sides, [&](Side const& other) { return &other == &side || is_origin(side, other); });
    });
    return found != nullptr ? found : only(has_queues);
}

/// Members that are down, and that this run does not start: their hosts cannot be reached, or it is for another node.
/// None in Kubernetes, which starts pods by itself.
NodeNames absent_members(Facts const& facts, Wanted const& wanted, NodeNames const& emptied)
{
    NodeNames absent;
    for (auto const& node : facts.nodes) {
        auto const counts_it = [&](Node const* peer) {
            return contains(peer->members, node.name) && !contains(peer->gave_up, node.name);
        };
        bool const is_member = facts.serving().empty() || std::ranges::any_of(facts.serving(), counts_it);
        bool const stays_down = !node.unreached.empty() || (node.process == runner::ProcessState::stopped &&
                                                            contains(emptied, wanted.node) && !facts.serving().empty());
        if (is_member && stays_down && !facts.is_seen_running(node.name) && !contains(emptied, node.name)) {
            absent.push_back(node.name);
        }
    }
    return facts.orchestrator.set ? NodeNames{} : absent;
}

/// Whether the cluster cannot forget a node without a majority: it has Khepri, or is known to have replicated queues.
bool needs_majority(Facts const& facts, NodeNames const& emptied)
{
    bool may_have_khepri = false;
    for (auto const& node : facts.nodes) {
        if (contains(emptied, node.name) || !node.unreached.empty()) {
            continue;
        }
        if (node.serves && node.members.size() > 1) {
            auto const is_replicated = [](ReplicaGroup const& queue) { return queue.members.size() > 1; };
            return node.uses_khepri() || std::ranges::any_of(node.queues.known(), is_replicated);
        }
        may_have_khepri = may_have_khepri || (!node.serves && !node.outlived_by && node.no_database.empty());
    }
    return may_have_khepri && std::ranges::none_of(facts.nodes, [&](Node const& node) { // Mnesia's record
               return !contains(emptied, node.name) && (node.outlived_by || !node.no_database.empty());
           });
}

/// The members that have lost the cluster's data. `keeper`: the side that has it, if there are several.
NodeNames emptied_members(Facts const& facts, Side const& keeper)
{
    NodeNames names;
    for (auto const& node : facts.nodes) {
        auto const state = classify(facts, node);
        bool const is_member =
            keeper.empty() ? state.membership != Membership::removed : contains(keeper.front()->members, node.name);
        if (is_member &&
            (node.serves ? !keeper.empty() && !contains(names_in(keeper), node.name) : state.lacks_cluster_data())) {
            names.push_back(node.name);
        }
    }
    return names;
}

/// Whether a pod that is on its way has its data decides what is left of the cluster.
std::optional<Decision> wait_for_members(Facts const& facts, Wanted const& wanted, Node const& speaker)
{
    for (auto const& node : facts.nodes) {
        if (facts.orchestrator.member(node.name) != nullptr && !node.serves && !node.crash_loop &&
            contains(speaker.members, node.name)) {
            auto const stuck = stuck_at_obstacle(facts, {.lost = wanted.lost});
            return stuck ? Decision{*stuck}
                         : wait_for_pod(facts, node)
                               .value_or(Wait{node.name, node.name + " is starting", progress_of_boots(facts)});
        }
    }
    return std::nullopt;
}

} // namespace

Node const* older_outsider(Facts const& facts, Side const& side, Tried const& tried)
{
    for (auto const& node : facts.nodes) {
        if (!node.serves && !contains(side.front()->members, node.name) && is_origin({&node}, side) &&
            classify(facts, node).data != Data::foreign && side.front()->queues && !has_given_up(side) &&
            !tried.renewed.contains(node.name)) {
            return &node;
        }
    }
    return nullptr;
}

std::vector<std::string> names_in(Side const& side)
{
    NodeNames names;
    std::ranges::transform(side, std::back_inserter(names), &Node::name);
    return names;
}

std::vector<Side> sides_of(Facts const& facts)
{
    std::vector<Side> sides;
    for (auto const* const node : facts.serving()) {
        auto const own = std::ranges::find_if(sides, [node](Side const& side) {
            return contains(side.front()->members, node->name) && contains(node->members, side.front()->name) &&
                   !have_diverged(*node, *side.front());
        });
        (own != sides.end() ? *own : sides.emplace_back()).push_back(node);
    }
    return sides;
}

bool is_divided(Facts const& facts)
{
    return std::ranges::any_of(facts.serving(), [&facts](Node const* node) {
        return std::ranges::any_of(facts.nodes, [node](Node const& other) {
            return other.unreached.empty() && (!contains(node->members, other.name) || have_diverged(*node, other));
        });
    });
}

bool needs_cluster_ids(Facts const& facts)
{
    return is_divided(facts) || std::ranges::any_of(facts.nodes, [&](Node const& node) {
               auto const state = classify(facts, node);
               return !node.serves && state.data != Data::unknown && !state.is_empty() && node.members.size() < 2;
           });
}

std::optional<Decision> step_for_sides(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto const sides = sides_of(facts);
    if (std::ranges::all_of(sides, [&](Side const& side) { return older_outsider(facts, side, tried) != nullptr; })) {
        auto const* const older = older_outsider(facts, sides.front(), tried);
        return without_emptied(facts, names_in(facts.serving()),
                               fmt::format("runs in a new cluster, whose data is younger than that of {}", older->name),
                               before_giving_up(facts, wanted, sides, {older}), wanted.lost);
    }
    if (sides.size() == 1) {
        return std::nullopt;
    }
    auto const* const keeper = side_with_the_data(sides);
    if (keeper == nullptr) {
        if (std::ranges::count_if(sides, has_queues) < 2 || !wanted.node.empty()) {
            return std::nullopt;
        }
        return Stuck{sides.front().front()->name, "the nodes are separate clusters, and each has queues",
                     "rmqha cannot tell which one to keep. Compare them: " +
                         base::command("rmqha queue list --all-vhosts --node ADDRESS")};
    }
    auto const& speaker = *keeper->front();
    bool const is_chosen = !wanted.node.empty() && !contains(names_in(*keeper), wanted.node);
    auto const found = std::ranges::find_if(sides, [&](Side const& side) {
        return &side != keeper && (!is_chosen || contains(names_in(side), wanted.node));
    });
    if (found == sides.end()) { // the chosen node does not serve
        return std::nullopt;
    }
    auto const& other = *found;
    if (auto const stuck = stuck_at_emptied_majority(facts, wanted, *keeper); stuck && tried.renewed.empty()) {
        return *stuck;
    }
    if (auto const decision = wait_for_members(facts, wanted, speaker)) {
        return decision;
    }
    auto const& node = is_chosen ? facts.node(wanted.node) : *other.back();
    if (!is_chosen && !tried.emptied.contains(node.name)) {
        if (auto const text = before_joining(facts, wanted, other, *keeper); !text.empty()) {
            return Stuck{node.name, fmt::format("runs in a separate cluster from {}", speaker.name),
                         base::advice("{}When nothing there is needed any more: {}", text,
                                      base::command("rmqha failover recover {}", node.name))};
        }
    }
    if (!wanted.node.empty() && !is_chosen) {
        if (!has_queues(*keeper)) {
            return std::nullopt;
        }
        return Stuck{node.name, fmt::format("runs in a separate cluster from {}, which has the data", wanted.node),
                     "Recover that node: " + base::command("rmqha failover recover {}", node.name)};
    }
    bool const is_usual = other.size() == 1 && keeper->size() > 1;
    bool const is_known = has_queues(*keeper) || has_given_up(*keeper);
    if (!have_diverged(node, speaker) && (is_usual || !is_known || !node.queues)) {
        return std::nullopt;
    }
    if (!node.queues) {
        return Wait{node.name, fmt::format("the queues of {} are not known", node.name), Progress("unlisted")};
    }
    return step_to_join(facts, node, speaker, tried);
}

std::optional<Stuck> stuck_at_emptied_majority(Facts const& facts, Wanted const& wanted, Side const& keeper)
{
    auto const emptied = emptied_members(facts, keeper);
    if (emptied.empty() || !needs_majority(facts, emptied)) {
        return std::nullopt;
    }
    auto const& first = facts.node(emptied.front());
    auto const speakers = keeper.empty() ? peers_of(facts, first) : keeper;
    auto const size = speakers.empty() ? facts.nodes.size() : speakers.front()->members.size();
    auto const absent = absent_members(facts, wanted, emptied);
    if (2 * (emptied.size() + absent.size()) < size) {
        return std::nullopt;
    }
    auto const before = keeper.empty() ? "" : before_giving_up(facts, wanted, sides_of(facts), keeper);
    if (2 * emptied.size() < size) {
        return without_absent(facts, emptied, absent, before);
    }
    auto const has_files = [&](auto const& name) { return classify(facts, facts.node(name)).data != Data::none; };
    if (facts.orchestrator.set || std::ranges::any_of(emptied, has_files)) {
        return without_emptied(facts, emptied,
                               first.serves ? "has lost its data, and runs in a new cluster"
                                            : "has lost its data, and the cluster has no majority that it could join",
                               before, wanted.lost);
    }
    return Stuck{first.name,
                 fmt::format("it has no data in {}, and the cluster has no majority that an empty node could join",
                             first.places.data),
                 base::advice("If the data is elsewhere, start the nodes yourself. If it is gone, go on without it: "
                              "{}\nThen bring the nodes back empty: {}",
                              base::command("rmqha failover recover --lost {}", emptied),
                              base::command("rmqha failover recover --cluster"))};
}

std::optional<Stuck> stuck_at_lost_replicas(Facts const& facts)
{
    for (auto const& queue : facts.census->groups) {
        NodeNames lost;
        for (auto const& member : queue.members) {
            if (member.is_lost) {
                lost.push_back(member.node);
            }
        }
        if (queue.kind == ReplicaGroup::Kind::quorum && 2 * lost.size() >= queue.members.size() &&
            lost.size() < queue.members.size()) {
            auto const unnamed = std::ranges::find_if(
                queue.members, [&facts](Replica const& member) { return !facts.missing({member.node}).empty(); });
            if (unnamed != queue.members.end()) {
                return Stuck{unnamed->node,
                             fmt::format("a member of {}, which has lost most of its replicas, and not among the "
                                         "nodes given",
                                         label_of(queue)),
                             "Name all nodes of the cluster (--node), and try again."};
            }
            return without_emptied(facts, lost, "has lost its replica of " + label_of(queue));
        }
    }
    return std::nullopt;
}

} // namespace rmqha::recover
