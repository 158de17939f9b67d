#include "maintenance/rolling.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "health/supervisors.hpp"
#include "queues/members.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {
namespace {

using health::Node;
using procedure::Stuck;

Node const* node_named(health::Snapshot const& snapshot, std::string const& name)
{
    auto const found = std::ranges::find(snapshot.nodes, name, &Node::name);
    return found == snapshot.nodes.end() ? nullptr : &*found;
}

bool serves(Node const* node)
{
    return node != nullptr && node->state == health::NodeState::running;
}

/// A node that is down or in maintenance, and not by us: nobody knows what it is about.
std::optional<RollingDecision> halt_at_another(RollingFacts const& facts, RollingWanted const& wanted)
{
    for (auto const& node : facts.brokers.snapshot.nodes) {
        bool const ours = facts.stopped.contains(node.name) || facts.restarted.contains(node.name);
        bool const wants = std::ranges::count(wanted.nodes, node.name) > 0;
        // One of these in maintenance is what an interrupted restart leaves, and is taken on from there.
        if (!ours && !node.up()) {
            return Hold{{node.label(), node.why.empty() ? "it does not run" : node.why,
                         "Bring it back first: " + base::command("rmqha failover recover {}", node.label())}};
        }
        if (!ours && !wants && node.state == health::NodeState::draining) {
            return Stuck{node.label(), "it is in maintenance mode",
                         "End that first: " + base::command("rmqha cluster revive {}", node.label())};
        }
    }
    return std::nullopt;
}

Stuck why_behind(std::string const& node, std::vector<std::string> const& behind)
{
    return {node,
            fmt::format("{} {} behind, for example in {}", base::format_count(behind.size()),
                        behind.size() == 1 ? "replica is" : "replicas are", behind.front()),
            "Check them with: " + base::command("rmqha queue list")};
}

bool was_restarted(RollingFacts const& facts, RollingWanted const& wanted, std::string const& name)
{
    auto const& snapshot = facts.brokers.snapshot;
    auto const* const node = node_named(snapshot, name);
    return facts.restarted.contains(name) || (node != nullptr && is_restarted(*node, snapshot.taken, wanted) == true);
}

/// The next node's clients need this one to take them.
std::optional<Stuck> why_not_ready(Node const& node, health::Snapshot const& snapshot)
{
    if (health::is_awaited(node, snapshot)) {
        return Stuck{node.name, "it runs, but " + node.readiness->reason,
                     "Find out why: " + node.readiness->status_command};
    }
    auto const* const gap = health::readiness_gap(snapshot);
    return gap == nullptr
               ? std::nullopt
               : std::optional(Stuck{node.name, gap->reason, "Check it: " + base::command("rmqha monitor status")});
}

/// The first of the nodes that were restarted and do not have everything back yet.
std::optional<Hold> hold_for_returning(RollingFacts const& facts, RollingWanted const& wanted)
{
    auto const& snapshot = facts.brokers.snapshot;
    for (auto const& name : wanted.nodes) {
        auto const* const node = node_named(snapshot, name);
        bool const back = was_restarted(facts, wanted, name);
        if (back && !serves(node)) {
            return Hold{.why = {name, "it was started, but does not accept clients yet",
                                "Bring it back: " + base::command("rmqha failover recover {}", name)},
                        .returning = true};
        }
        if (auto const why = back ? why_not_ready(*node, snapshot) : std::nullopt) {
            return Hold{.why = *why, .returning = true};
        }
        auto const behind = back ? behind_on(snapshot, name, wanted.lag_max) : std::vector<std::string>{};
        if (!behind.empty()) {
            return Hold{.why = why_behind(name, behind), .returning = true};
        }
    }
    // A mirror that replaces one of a stopped node is on another node.
    if (auto const weaker = safety::weaker_queues(facts.replicas, snapshot); !weaker.empty()) {
        std::vector<std::string> behind;
        for (auto const* const queue : weaker) {
            behind.push_back(health::queue_label(*queue));
        }
        return Hold{.why = why_behind("cluster", behind), .returning = true};
    }
    return std::nullopt;
}

procedure::Step step(char const* code, std::string const& node, char const* reason)
{
    return {.code = code, .node = node, .reason = reason, .loss = {}, .commands = {}};
}

std::string what_it_runs(Node const& node)
{
    return node.version.empty() ? "another version" : "RabbitMQ " + node.version;
}

Stuck why_not_spared(std::string const& name, safety::Objection const& objection)
{
    return {name,
            fmt::format("the cluster cannot spare it{}: {}: {}", objection.lasting ? "" : " now", objection.object,
                        objection.reason),
            base::advice("{}All reasons: {}",
                         objection.remedy.empty() ? "" : base::advice("To do: {}.\n", objection.remedy),
                         base::command("rmqha failover can-stop {}", name))};
}

/// A node that the restart could never get past, so that it is not begun in vain.
std::optional<Stuck> barred_node(RollingFacts const& facts, RollingWanted const& wanted)
{
    for (auto const& name : wanted.nodes) {
        if (was_restarted(facts, wanted, name)) {
            continue;
        }
        auto const objections = safety::answer_of(facts.brokers, {.nodes = {name}}).objections;
        if (auto const found = std::ranges::find(objections, true, &safety::Objection::lasting);
            found != objections.end()) {
            return why_not_spared(name, *found);
        }
    }
    return std::nullopt;
}

RollingDecision decide_on(RollingFacts const& facts, RollingWanted const& wanted, std::string const& name)
{
    auto const* const node = node_named(facts.brokers.snapshot, name);
    // And it is not done: a second time would not help.
    if (wanted.to && facts.restarted.contains(name)) {
        return Stuck{name, fmt::format("it was restarted, but still runs {}", what_it_runs(*node)),
                     "See what the hook installs on its host."};
    }
    if (!wanted.to && (facts.restarted.contains(name) || facts.started.contains(name))) {
        // At first its peers tell how long it runs, and know of the time before.
        return Hold{.why = {name, "it was restarted, but reports that it has been running all the time",
                            "Check how the node is started and stopped on its host."},
                    .returning = true};
    }
    if (auto const barred = barred_node(facts, wanted)) {
        return *barred;
    }
    safety::StopQuestion const question{.nodes = {name}, .strict = false, .lag_max = wanted.lag_max};
    auto const answer = safety::answer_of(facts.brokers, question);
    if (answer.verdict == safety::Verdict::yes) {
        return step("restart", name, "clients and leaders move to the other nodes");
    }
    return Hold{why_not_spared(name, answer.objections.front())}; // a verdict that is not yes has one
}

} // namespace

std::vector<health::Queue const*> queues_to_synchronise(RollingFacts const& facts, RollingWanted const& wanted)
{
    auto const& snapshot = facts.brokers.snapshot;
    auto queues = safety::weaker_queues(facts.replicas, snapshot);
    if (!snapshot.queues) {
        return queues;
    }
    std::set<health::Queue const*> const weaker(queues.begin(), queues.end());
    for (auto const& queue : *snapshot.queues) {
        if (!weaker.contains(&queue) &&
            std::ranges::any_of(health::unsynchronised_mirrors(queue), [&](auto const& node) {
                return std::ranges::count(wanted.nodes, node) > 0 && was_restarted(facts, wanted, node);
            })) {
            queues.push_back(&queue);
        }
    }
    return queues;
}

std::optional<bool> is_restarted(Node const& node, Wall now, RollingWanted const& wanted)
{
    if (wanted.to) {
        auto const version = release::parse_version(node.version);
        return version ? std::optional(wanted.to->includes(*version)) : std::nullopt;
    }
    return node.uptime ? std::optional(now - *node.uptime > wanted.since) : std::nullopt;
}

std::optional<Stuck> wrong_installation(std::string const& node, release::Version const& installed,
                                        release::Version const& to, std::set<release::Series> const& in_use)
{
    if (installed.series == to.series || in_use.contains(installed.series)) {
        return std::nullopt;
    }
    return Stuck{node, fmt::format("the hook installed RabbitMQ {}, not {}", to_string(installed), to_string(to)),
                 "The node was not started, so that this version does not touch its data. Correct the hook."};
}

std::vector<std::string> behind_on(health::Snapshot const& snapshot, std::string const& node, std::uint64_t lag_max)
{
    std::vector<std::string> behind;
    if (!snapshot.queues) {
        return behind; // whether the next node may stop depends on them, too, and is not known then
    }
    for (auto const& queue : *snapshot.queues) {
        for (auto const& copy : queues::copies(queue, snapshot.running, {})) {
            auto const lag = queue.lags.find(node);
            if (copy.node == node && (!copy.good() || (lag != queue.lags.end() && lag->second > lag_max))) {
                behind.push_back(health::queue_label(queue));
            }
        }
    }
    return behind;
}

RollingDecision next_restart(RollingFacts const& facts, RollingWanted const& wanted)
{
    auto const& snapshot = facts.brokers.snapshot;
    for (auto const& name : wanted.nodes) {
        auto const* const node = node_named(snapshot, name);
        bool const runs = node != nullptr && node->up(); // perhaps in maintenance: then it was not stopped yet
        if (facts.stopped.contains(name) && !facts.restarted.contains(name) && !runs) {
            if (facts.alive.contains(name)) {
                return Hold{.why = {name, "its process is running, but it does not accept clients yet",
                                    "Bring it back: " + base::command("rmqha failover recover {}", name)},
                            .returning = true};
            }
            return step("start", name, "this restart has stopped it");
        }
    }
    if (auto const halt = halt_at_another(facts, wanted)) {
        return *halt;
    }
    if (auto const hold = hold_for_returning(facts, wanted)) {
        return *hold;
    }
    for (auto const& name : wanted.nodes) {
        auto const* const node = node_named(snapshot, name);
        auto const done = node == nullptr ? std::nullopt : is_restarted(*node, snapshot.taken, wanted);
        if (!done && serves(node)) {
            return Hold{{name, wanted.to ? "its version is not known" : "it is not known when it was started",
                         "The user needs the tag monitoring, and the node needs the management plugin."}};
        }
        if (done != true) {
            return decide_on(facts, wanted, name);
        }
    }
    return procedure::Done{};
}

} // namespace rmqha::maintenance
