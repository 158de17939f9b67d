#include "membership/forget.hpp"

#include "base/advice.hpp"
#include "base/units.hpp"
#include "erlang/eval.hpp"
#include "recover/stall.hpp"
#include "safety/losses.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace rmqha::membership {
namespace {

using health::Severity;
using procedure::Step;
using procedure::Stuck;
using recover::contains;
using recover::Node;
using Words = std::vector<std::string>;

constexpr std::size_t k_most_queues = 5;

/// Whether the queue has a majority now, and has one of its other members once this one was taken from it.
bool can_shrink(health::Queue const& queue, health::Snapshot const& snapshot, std::string const& node)
{
    if ((queue.type != "quorum" && queue.type != "stream") || !contains(queue.members, node)) {
        return false;
    }
    auto const has_majority = [](std::size_t online, std::size_t members) {
        return members > 0 && online >= members / 2 + 1;
    };
    auto const& known = queue.online ? *queue.online : queue.members;
    std::size_t online = 0;
    for (auto const& member : known) {
        online += member != node && snapshot.running.contains(member) ? 1U : 0U;
    }
    auto const members = queue.members.size();
    return has_majority(online + (contains(known, node) ? 1U : 0U), members) && has_majority(online, members - 1);
}

/// Stopping a node that is down costs nothing, but removing it costs the copies that it would come back with.
void count_copies_in(health::Snapshot& snapshot, std::string const& node)
{
    snapshot.running.insert(node);
    if (!snapshot.queues) {
        return;
    }
    for (auto& queue : *snapshot.queues) {
        if (queue.online && contains(queue.members, node) && !contains(*queue.online, node)) {
            queue.online->push_back(node);
        }
    }
}

/// The one to ask for the others: of those that serve and count the leaver in, else of all that serve.
Node const* speaker_of(ForgetFacts const& facts)
{
    auto const serving = facts.nodes.serving(facts.leaver);
    auto const found =
        std::ranges::find_if(serving, [&](Node const* node) { return contains(node->members, facts.leaver); });
    return found != serving.end() ? *found : serving.empty() ? nullptr : serving.front();
}

/// "2 queues would have no majority: queue "a" in vhost "/", ..."
std::string text_of(std::vector<safety::Objection> const& objections)
{
    std::map<std::string, Words> by_code;
    for (auto const& objection : objections) {
        by_code[objection.code].push_back(objection.queue.empty() ? objection.reason : objection.object);
    }
    Words texts;
    for (auto& [code, queues] : by_code) {
        bool const lost = code == "STOP-QUEUE-OFFLINE"; // until the node is back, says can-stop
        auto const what = lost ? fmt::format("{} with no other replica would be deleted",
                                             queues.size() == 1 ? "1 queue" : fmt::format("{} queues", queues.size()))
                               : safety::summary_of(code, queues.size());
        bool const more = queues.size() > k_most_queues;
        queues.resize(std::min(queues.size(), k_most_queues));
        texts.push_back(fmt::format("{}: {}{}", what, fmt::join(queues, ", "), more ? ", ..." : ""));
    }
    return fmt::format("{}", fmt::join(texts, "; "));
}

/// The way out when the members that are down never come back; empty if all are running.
base::Advice if_lost_for_good(Node const& peer)
{
    auto down = peer.members;
    std::erase_if(down, [&](auto const& member) { return contains(peer.running, member); });
    return down.empty() ? ""
                        : "\nIf the nodes that are down are lost for good, go on without them and their data: " +
                              base::command("rmqha failover recover --lost {}", down);
}

std::optional<Stuck> objection_of(ForgetFacts const& facts, Node const& peer)
{
    if (!facts.objections) {
        return Stuck{facts.leaver, "cannot tell which queues would be affected: " + facts.no_objections,
                     "Make sure that this user can query the management API. To remove it anyway: --force"};
    }
    if (facts.objections->empty()) {
        return std::nullopt;
    }
    if (std::ranges::all_of(*facts.objections,
                            [](auto const& one) { return one.code == safety::k_messages_delayed; })) {
        return Stuck{facts.leaver, text_of(*facts.objections),
                     "Keep publishers away from it, and wait until they are due. They can be counted only through the "
                     "node's own management API, and not in maintenance mode.\nTo remove it anyway: --force"};
    }
    auto const first =
        facts.nodes.node(facts.leaver).serves
            ? "For what to do about each, see: " + base::command("rmqha failover can-stop {} --strict", facts.leaver)
            : "Bring back the nodes that are down first: " + base::command("rmqha failover recover NODE") +
                  if_lost_for_good(peer);
    return Stuck{facts.leaver, text_of(*facts.objections), first + "\nTo remove it anyway: --force"};
}

procedure::Command evaluation(erlang::Script script, Node const& peer, std::string const& leaver)
{
    return {peer.name, erlang::eval_command(script, {leaver})};
}

/// On RabbitMQ 3.10, forgetting a node leaves its replicas of streams.
void shrink_streams(Step& step, ForgetFacts const& facts, Node const& peer)
{
    if (facts.has_streams != false) {
        step.commands.push_back(evaluation(erlang::k_shrink_streams, peer, facts.leaver));
    }
}

Step leave(ForgetFacts const& facts, Node const& peer)
{
    auto const& leaver = facts.nodes.node(facts.leaver);
    Step step{.code = "leave",
              .node = leaver.name,
              .reason = fmt::format("to leave the cluster of {}", peer.name),
              .loss = {},
              .commands = {}};
    if (leaver.serves) { // with its own vote queues lose no majority
        step.commands.push_back({peer.name, Words{"rabbitmq-queues", "shrink", leaver.name}});
        shrink_streams(step, facts, peer);
        step.commands.push_back({leaver.name, Words{"rabbitmqctl", "stop_app"}});
    }
    step.commands.push_back({peer.name, Words{"rabbitmqctl", "forget_cluster_node", leaver.name}});
    if (!leaver.serves) {
        shrink_streams(step, facts, peer);
    }
    if (leaver.unreached.empty() && leaver.process == runner::ProcessState::running) {
        step.loss = fmt::format("all data on {}", leaver.name);
        step.commands.push_back({leaver.name, Words{"rabbitmqctl", "reset"}});
        if (facts.finds_back) {
            step.commands.push_back({leaver.name, runner::Act::stop});
            step.commands.push_back({leaver.name, Words{"rm", "-f", "--", leaver.places.settings}});
        }
    } else {
        step.loss = fmt::format("the membership of {}, which cannot start again with the data it has", leaver.name);
    }
    add_retirement(step.commands, leaver);
    if (facts.objections && !facts.objections->empty()) { // it is forced
        step.loss += "; " + text_of(*facts.objections);
    }
    return step;
}

/// For a node that is no member any more.
procedure::Decision shrink_step(ForgetFacts const& facts, Node const& peer, recover::Tried const& tried)
{
    auto const& leaver = facts.leaver;
    if (facts.remains && *facts.remains == 0) {
        return procedure::Done{};
    }
    if (facts.remains && facts.just_changed) {
        return procedure::Wait{leaver, "queues still list it as a member", procedure::Progress::limited()};
    }
    if (tried.contains("shrink", leaver)) {
        return facts.remains
                   ? Stuck{leaver, "it is still a member of " + base::counted(*facts.remains, "queue"),
                           base::advice("Find them with {}. A queue needs a majority to lose a member.",
                                        base::command("rmqha queue list --all-vhosts"))}
                   : Stuck{leaver, "it has left the cluster, but it is not known whether queues still list it",
                           "Run the same command again to check."};
    }
    Step step{.code = "shrink",
              .node = leaver,
              .reason = facts.remains ? "queues still count it as a member" : "queues may still count it as a member",
              .loss = {},
              .commands = {evaluation(erlang::k_shrink_quorum_queues, peer, leaver)}};
    shrink_streams(step, facts, peer);
    return step;
}

} // namespace

void add_retirement(std::vector<procedure::Command>& commands, Node const& node)
{
    if (node.is_backing_off()) {
        commands.push_back({node.name, runner::Act::stop});
    }
    if (node.supervision && node.supervision->autostart && node.supervision->autostart->enabled) {
        commands.push_back({node.name, node.supervision->autostart->disable});
    }
}

std::optional<Stuck> without_majority(Node const& peer, std::string const& leaver)
{
    auto const khepri = peer.feature_flags.find("khepri_db");
    auto const left = peer.running.size() - (contains(peer.running, leaver) ? 1U : 0U);
    auto const members = peer.members.size();
    if (khepri == peer.feature_flags.end() || !khepri->second || members <= 2 || left >= members / 2 + 1) {
        return std::nullopt;
    }
    return Stuck{
        peer.name,
        fmt::format("only {} of {} members can vote, but the metadata store needs {}", left, members, members / 2 + 1),
        "Bring back another member first: " + base::command("rmqha failover recover NODE") + if_lost_for_good(peer)};
}

std::vector<safety::Objection> objections_to_leaving(safety::StopFacts facts, std::string const& node, bool runs)
{
    auto& queues = facts.snapshot.queues;
    if (queues && runs) {
        std::erase_if(*queues, [&](health::Queue const& queue) { return can_shrink(queue, facts.snapshot, node); });
    }
    if (!runs) {
        count_copies_in(facts.snapshot, node);
    }
    std::vector<safety::Objection> objections;
    safety::add_unknown_objections(facts, objections);
    safety::add_queue_objections(facts, {.nodes = {node}, .strict = true}, objections);
    std::erase_if(objections, [](safety::Objection const& objection) {
        bool const counts = objection.severity == Severity::critical || objection.severity == Severity::unknown;
        return !counts || objection.code == "STOP-QUEUE-DELETED"; // the step's question names their messages
    });
    for (auto const& exchange : facts.delayed) {
        if (auto const messages = exchange.on(node); messages != 0U && runs) { // the question names those of others
            objections.push_back({.code = safety::k_messages_delayed,
                                  .severity = Severity::critical,
                                  .object = exchange.label(),
                                  .reason = fmt::format("{} would lose {}", exchange.label(),
                                                        topology::delayed_text({messages, messages.has_value()})),
                                  .remedy = {}});
        }
    }
    return objections;
}

std::optional<procedure::Command> count_of_remains(ForgetFacts const& facts)
{
    auto const* const peer = speaker_of(facts);
    if (peer == nullptr || contains(peer->members, facts.leaver)) {
        return std::nullopt;
    }
    return evaluation(erlang::k_count_replicas, *peer, facts.leaver);
}

procedure::Decision forget_step(ForgetFacts const& facts, ForgetWanted const& wanted, recover::Tried const& tried)
{
    auto const& leaver = facts.nodes.node(facts.leaver);
    auto const* const peer = speaker_of(facts);
    if (peer == nullptr) {
        return Stuck{leaver.name,
                     "no other member of its cluster is running, or none can be reached" +
                         (leaver.unreached.empty() ? "" : ": " + leaver.unreached),
                     "Bring the others back first: " + base::command("rmqha failover recover --cluster")};
    }
    if (!contains(peer->members, leaver.name)) {
        return shrink_step(facts, *peer, tried);
    }
    if (tried.contains("leave", leaver.name)) {
        return procedure::Wait{leaver.name, fmt::format("{} still lists it as a member", peer->name),
                               procedure::Progress("listed")};
    }
    if (auto const stuck = without_majority(*peer, leaver.name)) {
        return *stuck;
    }
    if (!leaver.unreached.empty() && (contains(peer->running, leaver.name) || facts.seen.contains(leaver.name))) {
        return Stuck{leaver.name, "it is running, and rmqha cannot stop it: " + leaver.unreached,
                     "Stop it by hand, or let rmqha log in on its host, and try again."};
    }
    if (leaver.process == runner::ProcessState::paused) {
        return Stuck{leaver.name, "its process is paused", "Resume it first:", {{leaver.name, runner::Act::resume}}};
    }
    if (leaver.process == runner::ProcessState::running && leaver.life.state == recover::Life::State::boots) {
        return procedure::Wait{leaver.name, leaver.name + " is starting", recover::progress_of(leaver)};
    }
    if (auto const stuck = objection_of(facts, *peer); stuck && !wanted.force) {
        return *stuck;
    }
    return leave(facts, *peer);
}

} // namespace rmqha::membership
