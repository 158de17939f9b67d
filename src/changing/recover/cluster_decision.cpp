#include "base/advice.hpp"
#include "recover/decision.hpp"
#include "recover/pod_decision.hpp"
#include "recover/recency.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

namespace rmqha::recover {
namespace {

using runner::Act;
using runner::ProcessState;
using Names = std::vector<std::string>;

/// Whether `other` may have changed the metadata after `node` had stopped. Two that saw each other until the end
/// stopped at the same time.
bool may_have_outlived(Facts const& facts, Node const& node, std::string const& other)
{
    auto const found = std::ranges::find(facts.nodes, other, &Node::name);
    return found == facts.nodes.end() || !found->outlived_by || !contains(*found->outlived_by, node.name);
}

/// It has lost the cluster's data, which another node may have.
bool is_outside(Facts const& facts, Node const& node)
{
    auto const lacks_data = [&](Node const& one) { return classify(facts, one).lacks_cluster_data(); };
    auto const is_empty = [&](Node const& one) { return classify(facts, one).is_empty(); };
    return is_empty(node) ? !std::ranges::all_of(facts.nodes, is_empty)
                          : lacks_data(node) && !std::ranges::all_of(facts.nodes, lacks_data);
}

/// With Mnesia those that stopped last, which none of the others goes on without. Khepri needs a majority, whichever.
Names first_to_start(Facts const& facts, bool mnesia)
{
    Names names;
    for (auto const& name : by_recency(facts)) {
        auto const& node = facts.node(name);
        if (!is_outside(facts, node) && (!mnesia || (node.outlived_by && outliving(facts, node).empty()))) {
            names.push_back(node.name);
        }
    }
    return names;
}

/// The node that lacks least, of those that could start.
Node const* next_best(Facts const& facts, Tried const& tried)
{
    Node const* best = nullptr;
    for (auto const& node : facts.nodes) {
        if (!node.outlived_by || is_outside(facts, node) ||
            std::holds_alternative<Stuck>(step_for_node(facts, node.name, tried))) {
            continue;
        }
        if (best == nullptr || outliving(facts, node).size() < outliving(facts, *best).size()) {
            best = &node;
        }
    }
    return best;
}

/// Members of the cluster, by any node's account, that are not named here.
Names unnamed_members(Facts const& facts)
{
    Names names;
    for (auto const& node : facts.nodes) {
        auto known = node.members;
        if (node.outlived_by) {
            known.insert(known.end(), node.outlived_by->begin(), node.outlived_by->end());
        }
        for (auto const& member : known) {
            if (std::ranges::find(facts.nodes, member, &Node::name) == facts.nodes.end() && !contains(names, member)) {
                names.push_back(member);
            }
        }
    }
    return names;
}

/// Every node that is named here waits for another.
Stuck stuck_at_order(Facts const& facts)
{
    auto const& first = facts.nodes.front().name;
    auto const missing = unnamed_members(facts);
    if (missing.empty()) { // they had lost each other before they stopped
        return {first, "the nodes do not agree on which of them stopped last", "Each waits for another one."};
    }
    return {first, "the node that stopped last is not among those given",
            fmt::format("Name all nodes of the cluster (--node). Missing: {}", fmt::join(missing, ", "))};
}

/// A node that may serve, or may have stopped last, for all that can be had of its host.
std::optional<Stuck> stuck_at_unknown(Facts const& facts, Names const& lost)
{
    if (auto const unreached = stuck_at_unreached(facts, lost)) {
        return unreached;
    }
    for (auto const& node : facts.nodes) {
        if (!node.no_database.empty() && !contains(lost, node.name)) {
            return Stuck{
                node.name, node.no_database,
                fmt::format("It may have stopped last. Let rmqha read its files, for example with --runner-sudo, and "
                            "try again.\nIf it is lost for good, recover the others without it: --lost {}",
                            node.name)};
        }
    }
    return std::nullopt;
}

/// Nobody has looked at those: they may serve, or know what the others do not.
std::optional<Stuck> stuck_at_unnamed(Facts const& facts, Names const& lost)
{
    auto names = unnamed_members(facts);
    std::erase_if(names, [&](auto const& name) { return contains(lost, name); });
    if (names.empty()) {
        return std::nullopt;
    }
    return Stuck{
        names.front(), "member of the cluster, but not among the nodes given: it may be running, or have stopped last",
        fmt::format(
            "Name all nodes of the cluster (--node), and try again. Missing: {}\nIf they are lost for good: --lost {}",
            fmt::join(names, ", "), fmt::join(names, " --lost "))};
}

Step force(Node const& node, std::string const& reason)
{
    Step step{.code = "force-boot",
              .node = node.name,
              .reason = reason,
              .loss =
                  fmt::format("changes made after {} stopped, and messages that only the other nodes have", node.name),
              .commands = {}};
    add_force_boot(step.commands, node);
    if (node.members.empty()) {
        step.loss += "; its list of members cannot be read: make sure that no node runs that is not given here";
    }
    return step;
}

/// Nodes with Mnesia that were restored from snapshots all take themselves for the last to stop, and load each table
/// from any of them. Only a forced boot makes the newest count.
std::optional<Decision> step_for_snapshots(Facts const& facts, Names const& first, Tried const& tried)
{
    if (first.empty()) {
        return std::nullopt;
    }
    auto const& newest = facts.node(first.front());
    auto const advantage = advantage_of(facts, newest, first, k_mnesia_log_interval);
    if (advantage.empty()) {
        return std::nullopt;
    }
    auto const decision = step_for_node(facts, newest.name, tried);
    // An interrupted run may have forced it. If not, it soon says that it waits.
    if (tried.contains("force-boot", newest.name) || (std::holds_alternative<Wait>(decision) && !newest.life.awaits)) {
        return decision;
    }
    auto const* const start = std::get_if<Step>(&decision);
    if (start == nullptr || start->code != "start" || newest.life.has_booted_in_vain() || stuck_at_unknown(facts, {}) ||
        stuck_at_unnamed(facts, {})) {
        return std::nullopt;
    }
    auto step = force(newest, advantage + ", though they seem to have stopped together");
    step.loss = fmt::format(
        "the metadata of the other nodes where it differs from that of {0}, and what only the mirrors on {0} have",
        newest.name);
    step.expects.keeps = {newest.name};
    return step;
}

/// With Khepri, for a node that would vote. Nothing: the nodes with newer data make a majority without it.
std::optional<Step> start_of_voter(Facts const& facts, Step step, std::vector<Stuck> const& failed, std::size_t voters,
                                   Tried const& tried)
{
    if (has_newer_majority(facts, step, voters, facts.nodes.size())) {
        return std::nullopt;
    }
    if (step.code != "start" || !must_start_in_order(facts)) {
        return step;
    }
    for (auto const& stuck : failed) {
        auto const& node = facts.node(stuck.node);
        auto const advantage = advantage_of(facts, node, {step.node});
        if (!advantage.empty() && !is_damaged(node, tried) && 2 * (voters + 1) > facts.nodes.size()) {
            step.reason += fmt::format("; {} cannot start: {}", node.name, stuck.reason);
            step.loss = fmt::format("what only {} has: {}", node.name, advantage);
            break;
        }
    }
    return step;
}

/// Those that have to be there do not come back.
Decision without_the_last(Facts const& facts, Wanted const& wanted, Tried const& tried, Stuck const& stuck)
{
    for (auto const& node : facts.nodes) {
        if (tried.contains("force-boot", node.name)) {
            auto decision = step_for_node(facts, node.name, tried);
            if (auto* const failed = std::get_if<Stuck>(&decision)) {
                failed->remedy += rescue_advice(facts, tried, {*failed});
            }
            return decision;
        }
    }
    if (auto const unknown = stuck_at_unknown(facts, wanted.lost)) {
        return *unknown;
    }
    auto const* const best = next_best(facts, tried);
    // Before --force-boot, after which a node erases its mirrors of the missing node's queues.
    auto const remedy = stuck.remedy + rescue_advice(facts, tried, {stuck});
    if (best == nullptr) {
        return Stuck{stuck.node, stuck.reason, stuck.commands.empty() ? remedy : stuck.remedy, stuck.commands};
    }
    if (!stuck.commands.empty() && !wanted.force_boot) { // they bring that node back
        return stuck;
    }
    if (wanted.force_boot) {
        if (auto const unnamed = stuck_at_unnamed(facts, wanted.lost)) {
            return *unnamed;
        }
        return force(*best,
                     fmt::format("a node that stopped later does not come back: {}: {}", stuck.node, stuck.reason));
    }
    return Stuck{stuck.node, stuck.reason,
                 base::advice("{}\nThe other nodes wait for the one that stopped last. If it is lost, {} can start "
                              "without the changes made after it stopped: --force-boot",
                              remedy, best->name)};
}

/// Forgetting the lost ones takes the majority that went with them.
Stuck without_majority(Facts const& facts, Tried const& tried, std::vector<Stuck> const& failed)
{
    auto stuck = failed.front();
    for (auto const& other : failed | std::views::drop(1)) {
        stuck.remedy += stuck.commands.empty() ? fmt::format("\nAlso down: {}: {}", other.node, other.reason) : "";
    }
    if (auto const advice = rescue_advice(facts, tried, failed); !advice.empty() && stuck.commands.empty()) {
        stuck.remedy += "\nWith Khepri the nodes wait for a majority; --force-boot is for Mnesia only." + advice;
    }
    return stuck;
}

} // namespace

/// Those that stopped after `node`, by what Mnesia goes by, and those that stopped after them: without the first it
/// does not serve, and each may know more than it.
Names outliving(Facts const& facts, Node const& node)
{
    Names names{node.name};
    for (std::size_t i = 0; i < names.size(); ++i) {
        auto const one = std::ranges::find(facts.nodes, names[i], &Node::name);
        if (one == facts.nodes.end() || !one->outlived_by) {
            continue;
        }
        for (auto const& other : *one->outlived_by) {
            if (!contains(names, other) && may_have_outlived(facts, *one, other)) {
                names.push_back(other);
            }
        }
    }
    names.erase(names.begin());
    return names;
}

Node const* last_to_stop(Facts const& facts)
{
    Node const* last = nullptr;
    for (auto const& name : by_recency(facts)) {
        auto const& node = facts.node(name);
        if (node.outlived_by && !is_outside(facts, node) &&
            (last == nullptr || outliving(facts, node).size() < outliving(facts, *last).size())) {
            last = &node;
        }
    }
    return last;
}

base::Advice rescue_advice(Facts const& facts, Tried const& tried, std::vector<Stuck> const& failed)
{
    Names lost;
    for (auto const& node : facts.nodes) {
        bool const only_waits = node.life.trouble && node.life.trouble->kind == logs::Kind::peers_timeout;
        bool const has_failed =
            !only_waits && tried.started.contains(node.name) && std::ranges::count(failed, node.name, &Stuck::node) > 0;
        if (!node.unreached.empty() || is_outside(facts, node) || is_damaged(node, tried) || has_failed) {
            lost.push_back(node.name);
        }
    }
    return lost.empty() || lost.size() == facts.nodes.size()
               ? ""
               : base::advice("\nIf the data of {} is lost for good, the others can continue without it: {}",
                              fmt::join(lost, " and "), base::command("rmqha failover recover --lost {}", lost));
}

void add_force_boot(std::vector<Command>& commands, Node const& node)
{
    Command mark{node.name, Names{"rabbitmqctl", "force_boot"}};
    Command const stop{node.name, Act::stop}; // also one that does not run: systemd may be about to start it
    if (node.places.platform == runner::Platform::kubernetes) { // a pod is back at once; it is waiting for its peers
        commands.insert(commands.end(), {mark, stop});
    } else {
        mark.offline = true;
        commands.insert(commands.end(), {stop, mark});
    }
    commands.push_back({node.name, Act::start});
}

Decision step_for_dead_cluster(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    // What may be wrong with any of them, before it is told which are to start: a paused one still serves.
    for (auto const& node : facts.nodes) {
        if (node.unreached.empty() && !is_outside(facts, node) &&
            (node.process == ProcessState::paused || cookie_step(facts, node))) {
            return step_for_node(facts, node.name, tried);
        }
    }
    if (auto const wait = wait_for_silent(facts, {}, tried)) {
        return *wait;
    }
    bool const mnesia = std::ranges::any_of(facts.nodes, [&](auto const& node) {
        return node.outlived_by && !is_outside(facts, node); // a first boot begins with Mnesia
    });
    auto const first = first_to_start(facts, mnesia);
    if (auto const decision = mnesia ? step_for_snapshots(facts, first, tried) : std::nullopt) {
        return *decision;
    }
    auto const voters = static_cast<std::size_t>(std::ranges::count_if(
        first, [&](auto const& name) { return std::holds_alternative<Wait>(step_for_node(facts, name, tried)); }));
    std::vector<Stuck> stuck;
    std::optional<Wait> wait;
    for (auto const& name : first) {
        auto const decision = step_for_node(facts, name, tried);
        if (auto const* const step = std::get_if<Step>(&decision)) {
            if (auto const due = mnesia ? *step : start_of_voter(facts, *step, stuck, voters, tried)) {
                return *due;
            }
            continue;
        }
        if (auto const* const one = std::get_if<Stuck>(&decision)) {
            stuck.push_back(*one);
        } else if (!wait) {
            wait = std::get<Wait>(decision);
        }
    }
    if (mnesia && first.empty()) {
        for (auto const& node : facts.nodes) {
            if (auto const coming = wait_for_pod(facts, node)) { // its files cannot be read yet
                return *coming;
            }
            if (node.process == ProcessState::running && !node.life.awaits &&
                !is_outside(facts, node)) { // its files tell little until it serves
                auto const decision = step_for_node(facts, node.name, tried);
                if (!std::holds_alternative<Stuck>(decision)) {
                    return decision;
                }
            }
            if (!node.unreached.empty()) {
                stuck.push_back({node.name, node.unreached, "Bring its host back, and try again."});
            } else if (!node.outlived_by || is_outside(facts, node)) {
                stuck.push_back({node.name, "its database is missing",
                                 fmt::format("Check that the volume of {} is mounted, or restore that from a backup, "
                                             "and try again.",
                                             node.places.data)});
            }
        }
        if (stuck.empty()) {
            stuck.push_back(stuck_at_order(facts));
        }
    }
    // With Mnesia each of those that stopped last is needed, with Khepri a majority of all.
    if (!stuck.empty() && (mnesia || 2 * (first.size() - stuck.size()) <= facts.nodes.size())) {
        return mnesia ? without_the_last(facts, wanted, tried, stuck.front())
                      : Decision{without_majority(facts, tried, stuck)};
    }
    return wait ? Decision{*wait} : Decision{Wait{first.front(), "the nodes are starting", progress_of_boots(facts)}};
}

} // namespace rmqha::recover
