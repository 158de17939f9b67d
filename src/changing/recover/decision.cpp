#include "recover/decision.hpp"

#include "recover/declarations.hpp"
#include "recover/given_up.hpp"
#include "recover/host_faults.hpp"
#include "recover/losses.hpp"
#include "recover/mirror_decision.hpp"
#include "recover/pod_decision.hpp"
#include "recover/recency.hpp"
#include "recover/reload_decision.hpp"
#include "recover/replacement.hpp"
#include "recover/replica_decision.hpp"
#include "recover/sides.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using runner::ProcessState;
using Words = std::vector<std::string>;

/// What keeps the cluster from its work though all nodes run, by the word of one that serves.
std::optional<Stuck> hindrance(Node const& node, Wanted const& wanted)
{
    if (!node.alarms) {
        return Stuck{node.name, "does not report whether an alarm blocks publishers",
                     "Check: " + base::command("rmqha monitor status")};
    }
    if (!node.alarms->empty()) {
        auto const& [where, resource] = node.alarms->front();
        if (resource == "disk") {
            return Stuck{where, "disk alarm: all publishers in the cluster are blocked",
                         "Free disk space there, or lower disk_free_limit if the disk is smaller than the limit."};
        }
        if (resource == "memory") {
            return Stuck{where, "memory alarm: all publishers in the cluster are blocked",
                         "Consume messages from its queues, or add memory."};
        }
        return Stuck{where, fmt::format("{} alarm: accepts no new connections", resource),
                     node.places.platform == runner::Platform::host
                         ? "Raise its limit of open files (LimitNOFILE in its systemd unit)."
                         : "Raise its container's limit of open files."};
    }
    if (wanted.node.empty() && !node.drained.known().empty()) {
        auto const& drained = node.drained->front();
        return Stuck{drained, "in maintenance mode: accepts no clients and leads no queues",
                     "When maintenance is finished: " + base::command("rmqha failover recover {}", drained)};
    }
    return std::nullopt;
}

/// Whether the cluster is well, too, when all nodes named here are, but for those that are lost.
Decision whole(Facts const& facts, Wanted const& wanted)
{
    auto const& lost = wanted.lost;
    for (auto const* const node : facts.serving()) {
        auto down = node->members;
        std::erase_if(down, [&](auto const& member) { return contains(node->running, member); });
        auto const gone = std::ranges::find_if(down, [&](auto const& member) { return contains(lost, member); });
        if (gone != down.end()) {
            return Stuck{*gone, fmt::format("lost, but still a member for {}", node->name),
                         "Remove it from the cluster and its queues: " +
                             base::command("rmqha failover recover --lost {}", lost)};
        }
        if (auto const missing = facts.missing(down); !missing.empty()) {
            return Stuck{missing,
                         fmt::format("{} reports this node as down, and --node does not name it", node->name),
                         "Name all nodes of the cluster (--node), and try again.\nIf it is lost for good, remove it "
                         "from the cluster:",
                         {{node->name, Words{"rabbitmqctl", "forget_cluster_node", missing}}}};
        }
        if (!down.empty()) {
            return Stuck{down.front(), "this member of the cluster is still down",
                         "Recover it, too: " + base::command("rmqha failover recover --cluster")};
        }
    }
    for (auto const* const node : facts.serving()) {
        if (auto const hindered = hindrance(*node, wanted)) {
            return *hindered;
        }
    }
    if (auto const stuck = stuck_at_mirrors(facts)) {
        return *stuck;
    }
    if (!facts.no_cluster_id.empty()) {
        return wait_or_stuck(facts, {facts.no_cluster_id, "cannot read its cluster ID",
                                     "Check its log, and run the same command again."});
    }
    return wait_for_readiness(facts).value_or(Done{});
}

/// Whether replicas can be checked and added: every member of the cluster serves.
bool are_all_up(Facts const& facts)
{
    return std::ranges::all_of(facts.serving(), [](Node const* node) {
        return std::ranges::all_of(node->members, [&](auto const& name) { return contains(node->running, name); });
    });
}

/// When every node is as it should be: what makes the cluster as good as before.
Decision finish(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (are_all_up(facts)) {
        if (auto const step = declare_step(facts, tried)) {
            return *step;
        }
        if (auto const decision = step_for_vhosts(facts, wanted, tried)) {
            return *decision;
        }
        if (auto const decision = step_for_replicas(facts, wanted, tried)) {
            return *decision;
        }
        if (auto const decision = step_for_mirrors(facts, tried)) {
            return *decision;
        }
        if (auto const decision = step_for_leftovers(facts, wanted, tried)) {
            return stuck_at_mirrors(facts) ? *stuck_at_mirrors(facts) : *decision; // a restart could empty those
        }
        if (auto const step = readmit_step(facts, wanted, tried)) {
            return *step;
        }
    }
    auto const& first = *facts.serving().front();
    bool const done = std::ranges::any_of(tried.steps, [](auto const& step) { return step.first == "rebalance"; });
    if (wanted.rebalance && !tried.steps.empty() && !done && facts.nodes.size() > 1) {
        return Step{.code = "rebalance",
                    .node = first.name,
                    .reason = "spread the leaders of quorum queues over all nodes again",
                    .loss = {},
                    // Not "all", which needs safety::may_rebalance(): a recovery sees hosts, not mirrors.
                    .commands = {{first.name, Words{"rabbitmq-queues", "rebalance", "quorum"}}},
                    .finishing = true};
    }
    return whole(facts, wanted);
}

/// A running node can be removed once its peers give each group a majority without it. RabbitMQ adds the members of
/// the stream coordinator one a minute, so that may have only two.
std::optional<Step> restore_beside(Facts const& facts, std::string const& node, Tried const& tried)
{
    if (!facts.census || !are_all_up(facts) || stuck_at_lost_replicas(facts)) {
        return std::nullopt;
    }
    for (auto const* const peer : facts.serving(node)) {
        if (auto step = restore_step(*facts.census, peer->name); step && !tried.expectations.was_in_vain(*step)) {
            return step;
        }
    }
    return std::nullopt;
}

/// Nodes take clients, and no host tells of one that does: then nothing is known of what to recover.
std::optional<Stuck> stuck_at_seen(Facts const& facts, std::set<std::string> const& seen, Tried const& tried)
{
    for (auto const& node : facts.nodes) {
        // A pod that its StatefulSet accounts for has ended since it was seen.
        bool const lost_sight = !node.unreached.empty() || (node.process == ProcessState::stopped &&
                                                            facts.orchestrator.member(node.name) == nullptr);
        if (lost_sight && seen.contains(node.name) && !tried.started.contains(node.name)) {
            auto const& why = !node.unreached.empty() ? node.unreached : node.no_answer;
            return Stuck{
                node.name,
                fmt::format("running and accepting clients, but rmqha cannot manage it on its host{}{}",
                            why.empty() ? "" : ": ", why),
                base::advice("To check the cluster: {}\nHow rmqha reaches the nodes' hosts: rmqha(1), NODE HOSTS",
                             base::command("rmqha failover detect"))};
        }
    }
    return std::nullopt;
}

/// Two nodes that are a cluster each: which of them is to give up what it has is not for us to say.
bool is_ambiguous(Facts const& facts, Step const& step, Tried const& tried)
{
    return (step.code == "replace" || step.code == "join") && !tried.contains("replace", step.node) &&
           classify(facts, facts.node(step.node)).membership == Membership::disputed;
}

Stuck stuck_at_host(Node const& node)
{
    return {node.name, node.unreached,
            "It may still be running: bring its host back, or let rmqha log in there, and try again.\nIf it is lost "
            "for good, go on without it and its data: " +
                base::command("rmqha failover recover --lost {}", node.name)};
}

/// As step_for_node(), but a node is not started with its data while those that serve are clusters of their own: they
/// may have been forced to go on without it.
Decision step_for_member(Facts const& facts, std::string const& name, Tried const& tried)
{
    auto decision = step_for_node(facts, name, tried);
    auto const* const step = std::get_if<Step>(&decision);
    auto const& node = facts.node(name);
    auto const peers = facts.serving(name);
    if (!node.unreached.empty() && !peers.empty() && !facts.is_seen_running(name) && !facts.orchestrator.set) {
        return stuck_at_host(node);
    }
    auto const state = classify(facts, node);
    if (step == nullptr || step->code != "start" || state.data != Data::clustered ||
        state.membership != Membership::disputed || tried.renewed.contains(name)) {
        return decision;
    }
    return Stuck{
        name, fmt::format("has data, but {} runs as a cluster of its own", peers.front()->name),
        base::advice(
            "If {} was reset: stop it, and run {}\nIf {} went on without it, it must never start with that data: {}",
            peers.front()->name, base::command("rmqha failover recover --cluster"), peers.front()->name,
            base::command("rmqha failover recover --lost {}", name))};
}

/// What can be done at once, else what to wait for, else what keeps it. Of separate clusters the smallest comes first,
/// and joins the others. Lost nodes are left out, unless they are reached.
Decision step_for_each(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto names = by_recency(facts);
    std::ranges::stable_sort(
        names, {}, [&](auto const& name) { return facts.node(name).serves ? facts.node(name).running.size() : 0; });
    Decision found = Done{};
    for (auto const& name : names) {
        auto const& node = facts.node(name);
        if (!node.unreached.empty() && contains(wanted.lost, node.name)) {
            continue;
        }
        auto decision = step_for_member(facts, node.name, tried);
        if (auto const* const step = std::get_if<Step>(&decision)) {
            if (!is_ambiguous(facts, *step, tried)) {
                return decision;
            }
            decision = Stuck{node.name, "this node and the others are separate clusters",
                             "Choose the node that joins the other and loses its own data: " +
                                 base::command("rmqha failover recover NODE") +
                                 (node.serves ? "" : "\nIf a running one was reset: stop it, and try again.")};
        }
        if (std::holds_alternative<Done>(found) ||
            (std::holds_alternative<Wait>(decision) && std::holds_alternative<Stuck>(found))) {
            found = std::move(decision);
        }
    }
    return found;
}

/// For nodes none of which was given up. Done: they need nothing more.
Decision step_for_nodes(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto const& node = wanted.node;
    if (facts.serving().empty()) {
        if (auto const stuck = stuck_at_seen(facts, wanted.seen, tried)) {
            return *stuck;
        }
    }
    if (auto const stuck = tried.renewed.empty() ? stuck_at_emptied_majority(facts, wanted) : std::nullopt) {
        return *stuck;
    }
    if (auto const stuck = stuck_at_obstacle(facts, wanted)) {
        return *stuck;
    }
    if (facts.nodes.size() > 1 && facts.serving(node).empty()) {
        if (node.empty()) {
            return step_for_dead_cluster(facts, wanted, tried);
        }
        if (auto const wait = wait_for_silent(facts, node, tried)) {
            return *wait;
        }
        if (auto const stuck = stuck_at_unreached(facts, {node})) {
            return *stuck;
        }
        return Stuck{node, "no other node of its cluster is running",
                     "Recover the whole cluster: " + base::command("rmqha failover recover --cluster")};
    }
    if (wanted.replace && !tried.contains("replace", node) && !tried.contains("join", node)) {
        auto const state = classify(facts, facts.node(node));
        if (state.host == Host::reachable && state.process != Process::paused) {
            return step_to_replace(facts, facts.node(node), tried, "--replace was given");
        }
    }
    auto decision = node.empty() ? step_for_each(facts, wanted, tried) : step_for_member(facts, node, tried);
    auto const* const step = std::get_if<Step>(&decision);
    if (step != nullptr ? step->code != "resume" : std::holds_alternative<Done>(decision)) {
        decision = step_for_partition(facts, wanted, tried).value_or(decision);
    }
    auto const lacks_majority = [](Node const* one) {
        return one->uses_khepri() && 2 * one->running.size() <= one->members.size();
    };
    if (auto* const stuck = std::get_if<Stuck>(&decision);
        stuck != nullptr && stuck->commands.empty() && std::ranges::any_of(facts.serving(), lacks_majority)) {
        auto const advice = rescue_advice(facts, tried, {});
        auto const text = advice.text();
        stuck->remedy +=
            stuck->remedy.text().contains(text.substr(std::min(text.find("--lost"), text.size()))) ? "" : advice;
    }
    if (!std::holds_alternative<Done>(decision)) {
        return decision;
    }
    return !node.empty() && contains(facts.node(node).drained.known(), node) ? revive_step(node, tried) : decision;
}

/// Those that were given up are left alone until the others serve, and one by one: they must not find each other.
Decision step_for_all(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (auto const stuck = stuck_at_full_container(facts)) {
        return stuck_at_obstacle(facts, wanted).value_or(*stuck);
    }
    for (auto const& node : facts.nodes) { // else it would pass for a node that has lost its data
        if (node.renaming && !contains(wanted.lost, node.name) && !(wanted.replace && wanted.node == node.name)) {
            return *stuck_at_host_fault(node);
        }
    }
    auto const names = given_up_nodes(facts);
    auto const cluster = without(facts, names);
    if (cluster.nodes.empty()) {
        return Stuck{names.front(), "the nodes have given each other up: they are separate clusters now",
                     "Name only the nodes of one of them (--node)."};
    }
    // Whatever serves may be a new cluster, and the real one be on the host that cannot be reached.
    auto const has_data = [&](Node const& node) { return classify(facts, node).data == Data::clustered; };
    if (!facts.serving().empty() && !facts.orchestrator.set && std::ranges::none_of(facts.nodes, has_data)) {
        if (auto const stuck = stuck_at_unreached(facts, wanted.lost)) {
            return *stuck;
        }
    }
    if (auto const wait = wanted.node.empty() && is_divided(facts) ? wait_for_silent(facts, {}, tried) : std::nullopt) {
        return *wait; // it may be on either side
    }
    // A node that was given up and runs with its old data is no side: step_for_returning() replaces it.
    auto const old = [&](std::string const& name) {
        return facts.missing({name}).empty() && std::ranges::any_of(facts.node(name).members, [&](auto const& member) {
                   return cluster.missing({member}).empty();
               });
    };
    if (auto const decision = std::ranges::none_of(names, old) && is_divided(facts)
                                  ? step_for_sides(facts, wanted, tried)
                                  : std::nullopt) {
        return *decision;
    }
    if (!contains(names, wanted.node)) {
        if (auto decision = step_for_nodes(cluster, wanted, tried); !std::holds_alternative<Done>(decision)) {
            return decision;
        }
    }
    return step_for_returning(facts, wanted, tried);
}

} // namespace

std::optional<Decision> wait_for_silent(Node const& node, Tried const& tried)
{
    bool const unknown = node.life.state == Life::State::unknown && !node.no_answer.empty();
    if (node.process != ProcessState::running || node.serves || tried.outdated(node) ||
        (node.life.state != Life::State::serves && !unknown)) {
        return std::nullopt;
    }
    auto const reason = fmt::format("{} is running, but does not answer its tools{}{}", node.name,
                                    node.no_answer.empty() ? "" : ": ", node.no_answer);
    if (unknown && !node.no_log.empty()) {
        return Stuck{node.name, reason, "Its log cannot be read either. Allow both with --runner-sudo, and try again."};
    }
    return Wait{node.name, reason, Progress("silent " + node.name)};
}

std::optional<Decision> wait_for_silent(Facts const& facts, std::string const& but, Tried const& tried)
{
    for (auto const& node : facts.nodes) {
        if (auto const wait = wait_for_silent(node, tried); wait && node.name != but) {
            return wait;
        }
    }
    return std::nullopt;
}

std::optional<Stuck> stuck_at_unreached(Facts const& facts, std::vector<std::string> const& but)
{
    for (auto const& node : facts.nodes) {
        if (!node.unreached.empty() && !contains(but, node.name)) {
            return stuck_at_host(node);
        }
    }
    return std::nullopt;
}

Decision revive_step(std::string const& node, Tried const& tried)
{
    if (tried.contains("revive", node)) {
        return Stuck{node, "still in maintenance mode", "Check its log."};
    }
    return Step{.code = "revive",
                .node = node,
                .reason = "in maintenance mode",
                .loss = {},
                .commands = {{node, Words{"rabbitmq-upgrade", "revive"}}}};
}

bool needs_census(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto const decision = step_for_all(facts, wanted, tried);
    return std::holds_alternative<Done>(decision) || std::holds_alternative<Step>(decision);
}

Decision next_step(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto decision = step_for_all(facts, wanted, tried);
    if (std::holds_alternative<Done>(decision)) {
        decision = finish(without(facts, given_up_nodes(facts)), wanted, tried);
    }
    auto* const step = std::get_if<Step>(&decision);
    if (step == nullptr) {
        return decision;
    }
    if (auto const wait = wait_for_newer(facts, *step)) {
        return *wait;
    }
    auto const node = step->node;
    decision = with_losses(std::move(*step), facts);
    auto const restore = std::holds_alternative<Stuck>(decision) ? restore_beside(facts, node, tried) : std::nullopt;
    return restore ? *restore : decision;
}

} // namespace rmqha::recover
