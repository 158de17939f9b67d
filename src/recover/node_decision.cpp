#include "orchestrator/remedies.hpp"
#include "recover/backup.hpp"
#include "recover/decision.hpp"
#include "recover/pod_decision.hpp"
#include "recover/sides_advice.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

namespace rmqha::recover {
namespace {

using logs::Kind;
using runner::Act;
using runner::ProcessState;
using Words = std::vector<std::string>;

bool is_on_host(Node const& node)
{
    return node.places.platform == runner::Platform::host;
}

Stuck no_help(Node const& node, std::string const& reason)
{
    return {node.name, reason,
            fmt::format("This was tried and did not help. Check the log: {}{}", node.places.log,
                        is_on_host(node) ? fmt::format(" on the host of {}.", node.name) : "")};
}

/// What only a person can do about it.
std::string remedy_of(Facts const& facts, Node const& node)
{
    switch (node.life.trouble ? node.life.trouble->kind : Kind::boot_failed) {
    case Kind::disk_full:
        return fmt::format("Free space on the disk that holds {}, and try again.", node.places.data);
    case Kind::port_taken:
        return "Find the process that listens there (ss -ltnp), stop it, and try again.";
    case Kind::name_taken:
        return "Find the node with that name (epmd -names), stop it, and try again.";
    case Kind::name_unknown:
        if (node.places.platform == runner::Platform::kubernetes) {
            return "Check the cluster's DNS, and that the headless Service has publishNotReadyAddresses: true.";
        }
        return "Make its host name resolve on that host (/etc/hosts, DNS), and try again.";
    case Kind::cookie_exposed:
        return fmt::format("Run chmod 400 {} there, and try again.", node.life.trouble->subject);
    case Kind::setting_refused:
        if (auto const home = facts.orchestrator.set ? home_of_settings(facts.orchestrator) : ""; !home.empty()) {
            return fmt::format("Correct or remove that in {}. Then delete the pod, which skips its back-off, and try "
                               "again:\n  {} delete pod {}",
                               home, facts.orchestrator.set->kubectl, node.places.pod);
        }
        return "Correct or remove that in its rabbitmq.conf, and try again.";
    case Kind::files_short:
    case Kind::files_out:
        return is_on_host(node) ? "Raise its limit of open files (LimitNOFILE in its systemd unit), and try again."
                                : "Raise its container's limit of open files, and try again.";
    default:
        return fmt::format("Check its log: {}", node.places.log);
    }
}

std::string trouble_text(logs::Event const& trouble)
{
    return logs::text_of(trouble.kind, trouble.subject, trouble.detail);
}

/// The others that serve, those of the largest cluster first: one that was reset is a cluster of its own.
std::vector<Node const*> peers_of(Facts const& facts, Node const& node)
{
    auto peers = facts.serving(node.name);
    std::ranges::stable_sort(peers, std::greater(), [](auto const* peer) { return peer->members.size(); });
    return peers;
}

/// Why `node` is not to begin anew: a member of the peer's cluster is down as well. Those two may be the majority of a
/// quorum queue, and begun anew the node would vote for a leader that lacks what only they have confirmed. One that was
/// reset as well has nothing left to wait for.
std::optional<Stuck> waits_for_member(Facts const& facts, Node const& peer, Node const& node, std::string const& why)
{
    auto const serving = facts.serving();
    auto const was_reset = [&](std::string const& name) {
        return std::ranges::any_of(serving,
                                   [&](Node const* one) { return one->name == name && one->members.size() == 1; });
    };
    for (auto const& member : peer.members) {
        if (member != node.name && !contains(peer.running, member) && !was_reset(member)) {
            auto const before = contains(peer.gave_up, member)
                                    ? fmt::format("{} was given up: do not start it. Stop", member)
                                    : fmt::format("Start {} first. Otherwise, messages not yet replicated to {} are "
                                                  "lost.\nIf it is lost for good, stop",
                                                  member, peer.name);
            return Stuck{node.name, fmt::format("{}, and {} is down", why, member),
                         fmt::format("{0}{1} {3}, and go on without both: rmqha failover recover --lost {2} {3}",
                                     advice_to_save(node), before, member, node.name)};
        }
    }
    return std::nullopt;
}

/// A pod is back at once when it is stopped, so nothing can be done to its data in between.
Stuck replace_pod_by_hand(Node const& node, std::string const& why)
{
    auto const lines = node.container ? node.container->discard_data : Words{};
    return {node.name, why,
            fmt::format("Kubernetes cannot keep a pod stopped, so its data cannot be moved aside. Delete its "
                        "PersistentVolumeClaim and its pod, then run this command again. Queues whose only replica is "
                        "there are lost: take a snapshot of the volume first if you need them.{}{}",
                        lines.empty() ? "" : "\n  ", fmt::join(lines, "\n  "))};
}

/// Comes before the pod gets an empty volume.
Step forget_pod(Node const& node, Node const& peer, std::string const& why)
{
    Step step{.code = "forget",
              .node = node.name,
              .reason = why,
              .loss = fmt::format("the data of {}, which then needs an empty volume", node.name),
              .commands = {{peer.name, Words{"rabbitmqctl", "forget_cluster_node", node.name}}}};
    if (node.serves) {
        step.commands.insert(step.commands.begin(), {node.name, Words{"rabbitmqctl", "stop_app"}});
    }
    return step;
}

/// Its data is of no use: a new member begins in its place. The folder is kept, so that what only it had can be saved.
Decision replace(Facts const& facts, Node const& node, Tried const& tried, std::string const& why)
{
    auto const peers = peers_of(facts, node);
    if (tried.contains("replace", node.name)) {
        return no_help(node, why);
    }
    if (auto const missing = facts.missing(node.members); peers.empty() && !missing.empty()) {
        return Stuck{
            node.name, why,
            fmt::format(
                "Name all nodes of its cluster (--node), and try again: {} is missing, and may have the data it needs.",
                missing)};
    }
    if (peers.empty()) {
        return Stuck{node.name, why,
                     fmt::format("No other node has the data it needs. Restore {} from a backup, and try again.",
                                 node.places.data)};
    }
    auto const& peer = *peers.front();
    bool const alone = peer.members.size() == 1;
    if (alone && peers.size() + 1 < facts.nodes.size()) { // those that do not serve may be what is left of the cluster
        return Stuck{node.name, fmt::format("{}; {} runs as a separate cluster", why, peer.name),
                     fmt::format("If {0} was reset, stop it, and recover the others first: rmqha failover recover "
                                 "--cluster\nIf {1} should start empty and join {0}, move {2} away, and try again.",
                                 peer.name, node.name, node.places.data)};
    }
    if (auto const stuck = waits_for_member(facts, peer, node, why)) {
        return *stuck;
    }
    if (node.places.platform == runner::Platform::kubernetes) {
        return contains(peer.members, node.name) ? Decision{forget_pod(node, peer, why)}
                                                 : replace_pod_by_hand(node, why);
    }
    auto const& data = node.places.data;
    Step step{.code = "replace", .node = node.name, .reason = why, .loss = {}, .commands = {{node.name, Act::stop}}};
    if (node.is_wiped()) {
        step.loss = fmt::format("the old data of {}; if its volume is only unmounted, mount it instead", node.name);
    } else {
        auto const lost = facts.serves_alone(node.name) ? loss_by_joining(node, peer)
                          : alone ? fmt::format("all data of {}: queues, messages, users, policies", node.name)
                                  : fmt::format("queues whose only replica is on {}, and their messages", node.name);
        step.loss = fmt::format("{}; its data is kept in {}.{}", lost, data, facts.stamp);
    }
    if (contains(peer.members, node.name)) {
        if (!node.is_wiped()) { // not before it is sure that the node can begin anew: its data may be moved
            step.commands.push_back({.node = node.name, .what = Words{"test", "-d", data}, .offline = true});
            step.commands.push_back(
                {.node = node.name, .what = Words{"test", "-w", data.substr(0, data.rfind('/') + 1)}, .offline = true});
        }
        step.commands.push_back({peer.name, Words{"rabbitmqctl", "forget_cluster_node", node.name}});
    }
    if (!node.is_wiped()) {
        step.commands.push_back(move_data_aside(node, facts.stamp));
    }
    // Only now: with their cookie, the others' leaders would reach it, and mix the data of both clusters.
    if (!node.cookie.empty() && !peer.cookie.empty() && node.cookie != peer.cookie) {
        auto const first = step.commands.size();
        add_cookie(step.commands, node, peer.name, peer.cookie);
        for (auto i = first; i < step.commands.size(); ++i) {
            step.commands[i].offline = true;
        }
    }
    step.commands.push_back({node.name, Act::start});
    return step;
}

/// It runs as a cluster of its own: it was reset, or replaced where nodes do not find each other by themselves.
Decision join(Facts const& facts, Node const& node, Node const& peer, Tried const& tried)
{
    if (node.members.size() > 1 && peer.members.size() == 1) {
        return Stuck{peer.name, "runs as a separate cluster", "Recover that node: rmqha failover recover " + peer.name};
    }
    if (node.members.size() > 1) {
        return Stuck{node.name,
                     fmt::format("member of another cluster with {} nodes", node.members.size()),
                     "If it should leave that cluster and lose its data, reset it and try again:",
                     {{node.name, Words{"rabbitmqctl", "stop_app"}},
                      {node.name, Words{"rabbitmqctl", "reset"}},
                      {node.name, Words{"rabbitmqctl", "start_app"}}}};
    }
    return step_to_join(facts, node, peer, tried);
}

/// It serves: whether it does so as part of the cluster.
Decision among_peers(Facts const& facts, Node const& node, Tried const& tried)
{
    for (auto const* const peer : peers_of(facts, node)) {
        if (!contains(peer->members, node.name) || !contains(node.members, peer->name)) {
            return join(facts, node, *peer, tried);
        }
        if (contains(peer->running, node.name) && contains(node.running, peer->name)) {
            continue;
        }
        if (!node.partitioned && !peer->partitioned) {
            return Wait{node.name, fmt::format("{} and {} do not see each other yet", node.name, peer->name)};
        }
        if (tried.contains("restart", node.name)) {
            return no_help(node, "the cluster is partitioned");
        }
        return Step{.code = "restart",
                    .node = node.name,
                    .reason = fmt::format("the cluster is partitioned: it does not rejoin {}", peer->name),
                    .loss = fmt::format("changes and messages made only on {} since then", node.name),
                    .commands = {{node.name, Act::stop}, {node.name, Act::start}}};
    }
    return Done{};
}

/// Whether its cluster, of several nodes, has removed it: then it waits in vain for the others, for ten minutes with
/// Khepri, and never serves with what it has. One that began anew is no member yet either.
bool is_removed(Facts const& facts, Node const& node, Tried const& tried)
{
    auto const peers = peers_of(facts, node);
    return !tried.contains("replace", node.name) && !peers.empty() && peers.front()->members.size() > 1 &&
           !contains(peers.front()->members, node.name);
}

/// Its process has ended, though it was started.
Decision after_failure(Facts const& facts, Node const& node, Tried const& tried)
{
    if (!node.life.trouble) {
        return Stuck{node.name, "exited during startup", remedy_of(facts, node)};
    }
    auto const kind = node.life.trouble->kind;
    // With Khepri one that was removed waits for a leader who does not know it.
    auto const peers = peers_of(facts, node);
    bool const removed = kind == Kind::peers_timeout && !peers.empty() && !contains(peers.front()->members, node.name);
    if (kind == Kind::database_corrupt || kind == Kind::cluster_disagrees || removed) {
        return replace(facts, node, tried, trouble_text(*node.life.trouble));
    }
    return Stuck{node.name, trouble_text(*node.life.trouble), remedy_of(facts, node)};
}

/// How often the boot of a sound pod can fail. An empty one fails if its old cluster's leader reaches it in the middle
/// of its first boot. The name of a new one may not resolve yet, and DNS caches keep that answer for 30 seconds.
/// Pods that join at the same time crash on a feature flag that the other is enabling, and are restarted together.
unsigned passing_failures(logs::Event const& trouble)
{
    if (trouble.kind == Kind::boot_failed) {
        return trouble.detail.find("list_feature_flags_enabled_somewhere") != std::string::npos ? 4 : 1;
    }
    return trouble.kind == Kind::name_unknown ? 3 : 0;
}

/// Its container is restarted again and again, so its last start has failed, or the one before.
Decision in_crash_loop(Facts const& facts, Node node, Tried const& tried)
{
    if (node.container && node.container->out_of_memory) {
        return Stuck{node.name, "its container is killed again and again for lack of memory",
                     "Raise the container's memory limit, and try again. To see it: " + node.places.status_command};
    }
    auto& life = node.life;
    if (life.earlier_trouble && (!life.trouble || life.state != Life::State::failed)) {
        life.trouble = life.earlier_trouble;
    }
    if (life.trouble && life.trouble->kind == Kind::peers_timeout && facts.serving(node.name).empty()) {
        return Wait{node.name, node.name + " is waiting for the other nodes"};
    }
    if (node.places.platform == runner::Platform::kubernetes && life.trouble && node.container &&
        std::max(1U, node.container->restarts + (node.container->backing_off ? 1U : 0U)) <=
            passing_failures(*life.trouble)) {
        return Wait{node.name, fmt::format("{} has failed to boot, and Kubernetes starts it again: {}", node.name,
                                           trouble_text(*life.trouble))};
    }
    if (!life.trouble) {
        return Stuck{node.name, "its container exits again and again",
                     fmt::format("Check its log: {}\nand its state: {}", node.places.log, node.places.status_command)};
    }
    return after_failure(facts, node, tried);
}

Decision step_for_process(Facts const& facts, Node const& node, Tried const& tried)
{
    if (node.crash_loop) {
        return in_crash_loop(facts, node, tried);
    }
    bool const news = !tried.outdated(node);
    bool const waits = node.process == ProcessState::running && news && node.life.awaits;
    if ((waits || (node.process == ProcessState::stopped && node.has_data)) && is_removed(facts, node, tried)) {
        return replace(facts, node, tried, "removed from its cluster");
    }
    if (node.process == ProcessState::running) {
        if (news && node.life.state == Life::State::stopped) {
            return Step{.code = "restart",
                        .node = node.name,
                        .reason = "RabbitMQ is stopped, but its Erlang node is running",
                        .loss = {},
                        .commands = {{node.name, Act::stop}, {node.name, Act::start}}};
        }
        if (news && node.life.refused && node.cookie.empty()) {
            return Stuck{
                node.name, "different Erlang cookie from the rest of its cluster",
                fmt::format("Copy the others' cookie to {}, restart the node, and try again.", node.places.cookie)};
        }
        if (!tried.started.contains(node.name) && node.life.trouble && node.life.trouble->kind == Kind::files_short) {
            return Stuck{node.name, "its boot has not ended: " + trouble_text(*node.life.trouble),
                         remedy_of(facts, node)};
        }
        return wait_for_silent(node, tried).value_or(Wait{node.name, node.name + " is starting"});
    }
    if (!tried.started.contains(node.name) || (news && node.life.state == Life::State::stopped)) {
        return Step{.code = "start",
                    .node = node.name,
                    .reason = node.is_blank() ? "not running, and has no data in " + node.places.data : "not running",
                    .loss = {},
                    .commands = {{node.name, Act::start}}};
    }
    if (news) {
        return after_failure(facts, node, tried);
    }
    if (!node.no_log.empty()) {
        return Stuck{node.name, "exited during startup: " + node.no_log,
                     "Let rmqha read the log with --runner-sudo or --runner-log-folder, and try again."};
    }
    auto const said = life_of(node.output.empty() ? node.last_words : node.output); // what kept it from beginning a log
    return Stuck{node.name,
                 said.trouble ? trouble_text(*said.trouble) : std::string("exited before it wrote to its log"),
                 !node.last_words.empty() ? "Its last output:\n" + node.last_words
                 : is_on_host(node)
                     ? fmt::format("Check the journal of its service: journalctl -u rabbitmq-server on the host of {}.",
                                   node.name)
                     : "Check its container: " + node.places.status_command};
}

} // namespace

Decision step_to_join(Facts const& facts, Node const& node, Node const& peer, Tried const& tried)
{
    if (tried.contains("join", node.name)) {
        return no_help(node, "not in a cluster");
    }
    bool const counted_in = contains(peer.members, node.name);
    if (counted_in) {
        if (auto const stuck = waits_for_member(facts, peer, node, "runs as a separate cluster")) {
            return *stuck;
        }
    }
    Step step{
        .code = "join",
        .node = node.name,
        .reason = counted_in && contains(node.members, peer.name)
                      ? "came back empty, and its metadata store differs from the cluster's"
                      : "runs as a separate cluster",
        .loss = tried.emptied.contains(node.name) ? std::string() // it has begun a moment ago
                                                  : loss_by_joining(node, peer),
        .commands = {{node.name, Words{"rabbitmqctl", "stop_app"}}}};
    if (node.members.size() > 1 &&
        !contains(node.members, peer.name)) { // so that the others of its cluster keep their majority
        step.commands.push_back({node.name, Words{"rabbitmqctl", "reset"}});
    }
    if (counted_in) {
        step.commands.push_back({peer.name, Words{"rabbitmqctl", "forget_cluster_node", node.name}});
    }
    step.commands.push_back({node.name, Words{"rabbitmqctl", "join_cluster", peer.name}});
    step.commands.push_back({node.name, Words{"rabbitmqctl", "start_app"}});
    return step;
}

Decision step_to_replace(Facts const& facts, Node const& node, Tried const& tried, std::string const& why)
{
    return replace(facts, node, tried, why);
}

Decision step_for_node(Facts const& facts, std::string const& name, Tried const& tried)
{
    auto const& node = facts.node(name);
    if (!node.unreached.empty()) {
        return Stuck{name, node.unreached, "Bring its host back, or let rmqha log in there, and try again."};
    }
    if (auto const wait = wait_for_pod(facts, node)) {
        return *wait;
    }
    if (node.process == ProcessState::paused) {
        return Step{.code = "resume",
                    .node = name,
                    .reason = "its process is paused",
                    .loss = {},
                    .commands = {{name, Act::resume}}};
    }
    // An empty node must not boot while the cluster counts it. Khepri's leader draws it in, and it then unregisters the
    // whole cluster's projections. Before RabbitMQ 4.2.7, the other nodes take their vhosts for deleted, and erase them.
    auto const peers = peers_of(facts, node);
    if (node.is_blank() && (node.is_wiped() || cookie_step(facts, node)) && !peers.empty() &&
        contains(peers.front()->members, name) && node.places.platform != runner::Platform::kubernetes) {
        return replace(facts, node, tried, "has no data in " + node.places.data);
    }
    if (auto const step = cookie_step(facts, node)) {
        if (node.places.platform == runner::Platform::kubernetes) {
            return Stuck{name,
                         step->reason,
                         "A pod gets its cookie from a Secret. Give it the same one as the others, and restart it:",
                         {{name, Act::stop}}};
        }
        if (tried.contains(step->code, name)) {
            return no_help(node, step->reason);
        }
        return facts.serves_alone(name) ? replace(facts, node, tried, "runs as a separate cluster, with another cookie")
                                        : *step;
    }
    return node.serves ? among_peers(facts, node, tried) : step_for_process(facts, node, tried);
}

} // namespace rmqha::recover
