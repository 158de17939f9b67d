#include "recover/decision.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::recover {
namespace {

using runner::Act;
using runner::ProcessState;
using Words = std::vector<std::string>;

/// What keeps the cluster from its work though all nodes run, by the word of one that serves.
std::optional<Stuck> hindrance(Node const& node, Wanted const& wanted)
{
    if (!node.alarms) {
        return Stuck{node.name, "does not report whether an alarm blocks publishers", "Check: rmqha monitor status"};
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
                     "Raise its limit of open files (LimitNOFILE in its systemd unit)."};
    }
    if (wanted.node.empty() && !node.drained.known().empty()) {
        auto const& drained = node.drained->front();
        return Stuck{drained, "in maintenance mode: accepts no clients and leads no queues",
                     "When maintenance is finished: rmqha failover recover " + drained};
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
            return Stuck{*gone,
                         fmt::format("lost, but still a member for {}", node->name),
                         "Remove it from the cluster:",
                         {{node->name, Words{"rabbitmqctl", "forget_cluster_node", *gone}}}};
        }
        if (auto const missing = facts.missing(down); !missing.empty()) {
            return Stuck{missing,
                         fmt::format("not running for {}, and not among the nodes given", node->name),
                         "Name all nodes of the cluster (--node), and try again.\nIf it is lost for good, remove it "
                         "from the cluster:",
                         {{node->name, Words{"rabbitmqctl", "forget_cluster_node", missing}}}};
        }
    }
    for (auto const* const node : facts.serving()) {
        if (auto const hindered = hindrance(*node, wanted)) {
            return *hindered;
        }
    }
    return Done{};
}

/// When every node is as it should be: what makes the cluster as good as before.
Decision finish(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    if (!wanted.node.empty() && contains(facts.node(wanted.node).drained.known(), wanted.node)) {
        if (tried.contains("revive", wanted.node)) {
            return Stuck{wanted.node, "still in maintenance mode", "Check its log."};
        }
        return Step{.code = "revive",
                    .node = wanted.node,
                    .reason = "in maintenance mode",
                    .loss = {},
                    .commands = {{wanted.node, Words{"rabbitmq-upgrade", "revive"}}}};
    }
    for (auto const& node : facts.nodes) {
        if (tried.renewed.contains(node.name) && !tried.contains("grow", node.name)) {
            return Step{.code = "grow",
                        .node = node.name,
                        .reason = "quorum queues lost their members there",
                        .loss = {},
                        // Those that an even number is left of: a queue that never had one there has an odd number.
                        .commands = {{node.name, Words{"rabbitmq-queues", "grow", node.name, "even"}}},
                        .finishing = true};
        }
    }
    auto const& first = *facts.serving().front();
    bool const done = std::ranges::any_of(tried.steps, [](auto const& step) { return step.first == "rebalance"; });
    if (wanted.rebalance && !tried.steps.empty() && !done && facts.nodes.size() > 1) {
        return Step{.code = "rebalance",
                    .node = first.name,
                    .reason = "the leaders of quorum queues moved to the remaining nodes",
                    .loss = {},
                    // Not "all", which needs queues::may_rebalance(): a recovery sees hosts, not mirrors.
                    .commands = {{first.name, Words{"rabbitmq-queues", "rebalance", "quorum"}}},
                    .finishing = true};
    }
    return whole(facts, wanted);
}

/// Nodes take clients, and no host tells of one that does: then nothing is known of what to recover.
std::optional<Stuck> stuck_at_seen(Facts const& facts, std::set<std::string> const& seen, Tried const& tried)
{
    for (auto const& node : facts.nodes) {
        bool const lost_sight = !node.unreached.empty() || node.process == ProcessState::stopped;
        if (lost_sight && seen.contains(node.name) && !tried.started.contains(node.name)) {
            auto const& why = !node.unreached.empty() ? node.unreached : node.no_answer;
            return Stuck{node.name,
                         fmt::format("running and accepting clients, but rmqha cannot manage it on its host{}{}",
                                     why.empty() ? "" : ": ", why),
                         "Nothing is lost, and nothing was changed. To check the cluster: rmqha failover detect\nHow "
                         "rmqha reaches the nodes' hosts: rmqha(1), NODE HOSTS"};
        }
    }
    return std::nullopt;
}

/// Two nodes that are a cluster each: which of them is to give up what it has is not for us to say.
bool is_ambiguous(Facts const& facts, Step const& step, Tried const& tried)
{
    return (step.code == "replace" || step.code == "join") && !tried.contains("replace", step.node) &&
           std::ranges::none_of(facts.serving(step.node), [](auto const* peer) { return peer->members.size() > 1; });
}

/// What can be done at once, else what to wait for, else what keeps it. Of the sides of a partition the smallest comes
/// first, and joins the others. Lost nodes are left out, unless they are reached.
Decision step_for_each(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    std::vector<Node const*> nodes;
    std::ranges::transform(facts.nodes, std::back_inserter(nodes), [](Node const& node) { return &node; });
    std::ranges::stable_sort(nodes, {}, [](auto const* node) { return node->serves ? node->running.size() : 0; });
    Decision found = Done{};
    for (auto const* const each : nodes) {
        auto const& node = *each;
        if (!node.unreached.empty() && contains(wanted.lost, node.name)) {
            continue;
        }
        auto decision = step_for_node(facts, node.name, tried);
        if (auto const* const step = std::get_if<Step>(&decision)) {
            if (!is_ambiguous(facts, *step, tried)) {
                return decision;
            }
            decision =
                Stuck{node.name, "this node and the others are separate clusters",
                      fmt::format(
                          "Choose the node that joins the other and loses its own data: rmqha failover recover NODE{}",
                          node.serves ? "" : "\nIf a running one was reset: stop it, and try again.")};
        }
        if (std::holds_alternative<Done>(found) ||
            (std::holds_alternative<Wait>(decision) && std::holds_alternative<Stuck>(found))) {
            found = std::move(decision);
        }
    }
    return found;
}

} // namespace

void Tried::add(std::string const& code, std::string const& node, std::optional<logs::Time> booted)
{
    steps.emplace(code, node);
    if (code == "replace") {
        emptied.insert(node);
    }
    if (code == "replace" || code == "join") {
        renewed.insert(node);
    }
    if (code == "start" || code == "restart" || code == "replace" || code == "join" || code == "force-boot") {
        started[node] = booted;
    } else {
        started.erase(node);
    }
}

bool Tried::outdated(Node const& node) const
{
    auto const found = started.find(node.name);
    return found != started.end() && found->second == node.life.booted;
}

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
    return Wait{node.name, reason};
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
            return Stuck{
                node.name, node.unreached,
                fmt::format(
                    "It may still be running: bring its host back, or let rmqha log in there, and try again.\nIf it is "
                    "lost for good, recover the others without it: rmqha failover recover --cluster --lost {}",
                    node.name)};
        }
    }
    return std::nullopt;
}

Node const* cookie_model(Facts const& facts)
{
    bool const any = facts.serving().empty();
    std::map<std::string, std::vector<Node const*>> groups;
    for (auto const& node : facts.nodes) {
        if (!node.cookie.empty() && (any || node.serves)) {
            groups[node.cookie].push_back(&node);
        }
    }
    Node const* model = nullptr;
    std::size_t most = 0;
    for (auto const& [cookie, nodes] : groups) {
        if (nodes.size() >= most) {
            model = nodes.size() == most ? nullptr : nodes.front();
            most = nodes.size();
        }
    }
    return model;
}

std::optional<Step> cookie_step(Facts const& facts, Node const& node)
{
    auto const* const model = cookie_model(facts);
    if (model == nullptr || node.cookie.empty() || node.cookie == model->cookie) {
        return std::nullopt;
    }
    Step step{.code = "cookie",
              .node = node.name,
              .reason = fmt::format("different Erlang cookie from {}", model->name),
              .loss = fmt::format("the current Erlang cookie of {}", node.name),
              .commands = {}};
    // One that its peers see running was started with theirs: only its own tools cannot reach it.
    auto const peers = facts.serving(node.name);
    bool const seen = std::ranges::any_of(peers, [&](auto const* peer) { return contains(peer->running, node.name); });
    if (node.process != ProcessState::stopped && !seen) {
        step.commands.push_back({node.name, Act::stop});
    }
    add_cookie(step.commands, node, model->name, model->cookie);
    return step;
}

void add_cookie(std::vector<Command>& commands, Node const& node, std::string const& of, std::string const& cookie)
{
    // Beside the old one, of the same owner, and then in its place: an empty file would keep the node from starting.
    auto const& file = node.places.cookie;
    auto const fresh = file + ".new";
    commands.push_back({node.name, Words{"cp", "-fp", file, fresh}});
    commands.push_back({node.name, Words{"chmod", "600", fresh}});
    commands.push_back({node.name, Words{"dd", "of=" + fresh, "conv=fsync", "status=none"}, of, cookie});
    commands.push_back({node.name, Words{"chmod", "400", fresh}});
    commands.push_back({node.name, Words{"mv", "-fT", fresh, file}});
}

Decision next_step(Facts const& facts, Wanted const& wanted, Tried const& tried)
{
    auto const& node = wanted.node;
    if (facts.serving().empty()) {
        if (auto const stuck = stuck_at_seen(facts, wanted.seen, tried)) {
            return *stuck;
        }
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
                     "Recover the whole cluster: rmqha failover recover --cluster"};
    }
    auto const decision = node.empty() ? step_for_each(facts, wanted, tried) : step_for_node(facts, node, tried);
    return std::holds_alternative<Done>(decision) ? finish(facts, wanted, tried) : decision;
}

} // namespace rmqha::recover
