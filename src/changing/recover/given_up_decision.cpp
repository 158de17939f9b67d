#include "base/advice.hpp"
#include "recover/decision.hpp"
#include "recover/given_up.hpp"
#include "recover/pod_decision.hpp"
#include "recover/replacement.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using runner::ProcessState;

/// Whether its data is younger than the record that gave it up.
bool has_new_data(Facts const& facts, Node const& node)
{
    return node.data_age && std::ranges::any_of(facts.nodes, [&](Node const& survivor) {
               return contains(survivor.gave_up, node.name) && survivor.record_age > *node.data_age;
           });
}

/// Whether a node that was given up may be running with what it had then.
bool runs_with_old_data(Facts const& facts, Node const& node, Tried const& tried)
{
    return node.unreached.empty() && node.is_active() && !tried.renewed.contains(node.name) &&
           !classify(facts, node).lacks_cluster_data() && !has_new_data(facts, node);
}

/// For a node that was given up: it returns empty. `cluster` has the nodes that were not.
Decision step_for_given_up(Facts cluster, Node const& node, Tried const& tried)
{
    if (cluster.serving().empty()) {
        return Stuck{node.name, "it was given up, and no node of its cluster is running",
                     "Recover the whole cluster: " + base::command("rmqha failover recover --cluster")};
    }
    cluster.nodes.push_back(node);
    if (node.unreached.empty() && !tried.renewed.contains(node.name) && !has_new_data(cluster, node)) {
        if (runs_with_old_data(cluster, node, tried) || node.has_data) {
            return step_to_replace(cluster, node, tried,
                                   "it was removed with --lost, so its data must be reset before it rejoins");
        }
        if (node.process == ProcessState::stopped && classify(cluster, node).data != Data::none) {
            return Stuck{node.name, "it was given up, and may still have its old data: " + node.no_database,
                         "Let rmqha read its files, or delete its data, and try again."};
        }
    }
    return step_for_node(cluster, node.name, tried);
}

/// For nodes that were given up and are members again. Membership is no proof that they came back empty.
Decision step_for_rejoined(Facts const& cluster, Wanted const& wanted, Tried const& tried)
{
    for (auto const* const node : cluster.serving()) {
        auto const is_old = tried.renewed.contains(node->name) ? base::Told<bool>(false) : has_old_data(cluster, *node);
        if (is_old == false) {
            continue;
        }
        auto const* const why = is_old ? "it was removed with --lost, and has rejoined with its old data"
                                       : "it was removed with --lost, and may have rejoined with its old data";
        if (!wanted.node.empty() && wanted.node != node->name) {
            return Stuck{node->name, why,
                         "To bring it back empty: " + base::command("rmqha failover recover --cluster")};
        }
        auto decision = step_to_replace(cluster, *node, tried, why);
        if (auto* const step = std::get_if<Step>(&decision)) {
            step->loss = "messages that its old replicas have accepted since then, and " + step->loss;
        }
        return decision;
    }
    return Done{};
}

} // namespace

Decision step_for_returning(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto const names = given_up_nodes(facts);
    auto const cluster = without(facts, names);
    std::vector<Node const*> returning;
    for (auto const& node : facts.nodes) {
        bool const meant = wanted.node.empty() ? node.unreached.empty() : node.name == wanted.node;
        if (contains(names, node.name) && !meant && runs_with_old_data(facts, node, tried) &&
            !cluster.serving().empty()) {
            return Stuck{node.name, "it was given up, but is running with its old data",
                         "Stop it at once. To bring it back empty: " +
                             base::command("rmqha failover recover --cluster")};
        }
        if (contains(names, node.name) && meant && !contains(wanted.lost, node.name)) {
            returning.push_back(&node);
        }
    }
    std::stable_partition(returning.begin(), returning.end(),
                          [&](Node const* node) { return runs_with_old_data(facts, *node, tried); });
    if (returning.empty()) {
        return step_for_rejoined(cluster, wanted, tried);
    }
    if (auto const stuck = stuck_at_removed_pods(facts, names)) {
        return *stuck;
    }
    auto decision = step_for_given_up(cluster, *returning.front(), tried);
    return std::holds_alternative<Done>(decision)
               ? Decision{Wait{returning.front()->name, "the nodes are joining", Progress("joining")}}
               : decision;
}

std::optional<Step> readmit_step(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    for (auto const* const node : facts.serving()) {
        auto still = node->gave_up;
        std::erase_if(still, [&](auto const& name) {
            return contains(node->running, name) && (wanted.node.empty() || name == wanted.node);
        });
        if (still != node->gave_up && !tried.contains("readmit", node->name)) {
            return Step{.code = "readmit",
                        .node = node->name,
                        .reason = "nodes that it gave up are members again",
                        .loss = {},
                        .commands = record_given_up(*node, still),
                        .finishing = true};
        }
    }
    return std::nullopt;
}

} // namespace rmqha::recover
