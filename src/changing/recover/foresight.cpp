#include "recover/given_up.hpp"
#include "recover/procedure.hpp"
#include "recover/replica_decision.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

namespace rmqha::recover {
namespace {

using runner::ProcessState;

void add(std::vector<std::string>& names, std::string const& name)
{
    if (!contains(names, name)) {
        names.push_back(name);
    }
}

void forget(Facts& facts, std::string const& name)
{
    for (auto& peer : facts.nodes) {
        std::erase(peer.members, name);
        std::erase(peer.running, name);
    }
}

void serve_alone(Node& node)
{
    node.queues.reset();
    node.is_unresponsive = false;
    node.files_of_root.clear();
    node.cluster_id.reset();
    node.process = ProcessState::running;
    node.supervision.reset();
    node.life = {.booted = node.life.booted, .state = Life::State::serves, .trouble = {}, .refused = {}};
    node.serves = true;
    node.partitioned = node.crash_loop = node.has_data = false;
    node.partitioned_from.clear();
    node.members = node.running = {node.name};
    node.alarms.emplace();
    node.drained.emplace();
}

/// All members take part, and each group has a leader.
void settle_groups(Facts& facts)
{
    for (auto& group : facts.census->groups) {
        for (auto& member : group.members) {
            member.state = Replica::State::leader;
        }
    }
}

void join_groups(Facts& facts, std::string const& node, std::function<bool(ReplicaGroup const&)> const& joins)
{
    for (auto& group : facts.census->groups) {
        if (group.on(node) == nullptr && joins(group)) {
            group.members.push_back({.node = node, .state = Replica::State::follower});
        }
    }
}

void serve_with_peers(Facts& facts, Node& node)
{
    auto const outside = given_up_nodes(facts);
    auto const is_member = [&](Node const& one) { return classify(facts, one).data == Data::clustered; };
    bool const has_cluster = std::ranges::any_of(facts.nodes, is_member);
    if (auto const pod = facts.orchestrator.members.find(node.name); pod != facts.orchestrator.members.end()) {
        pod->second.state = runner::SetMember::State::ready;
        pod->second.blocked_by.clear();
    }
    bool const has_empty_mirrors = !node.serves || node.members.size() == 1;
    bool const are_synced = facts.census->unsynced.empty();
    serve_alone(node);
    for (auto& group : facts.census->groups) {
        if (has_empty_mirrors && are_synced && group.details.mirrors > 0 && group.details.messages > 0U) {
            facts.census->unsynced.push_back({group.vhost, group.name, group.details.messages, 0, true});
        }
        for (auto& member : group.members) {
            member.state = member.node == node.name ? Replica::State::leader : member.state;
        }
    }
    for (auto& peer : facts.nodes) {
        if (peer.name != node.name && contains(outside, peer.name)) {
            continue;
        }
        add(node.members, peer.name);
        if (peer.serves && (!has_cluster || is_member(peer))) {
            add(node.running, peer.name);
            add(peer.members, node.name);
            add(peer.running, node.name);
            peer.partitioned = false;
            std::erase(peer.partitioned_from, node.name);
            node.alarms = peer.alarms;
            node.drained = peer.drained;
        }
    }
}

/// Its last boot has failed because of its data. Any other cause may have been removed since.
bool fails_again(Node const& node)
{
    auto const& trouble = node.life.trouble;
    return trouble && (trouble->kind == logs::Kind::database_corrupt ||
                       trouble->kind == logs::Kind::cluster_disagrees || node.life.has_schema_conflict);
}

/// What only a boot will show. `first`: the facts that were seen.
std::string condition_of(Step const& step, Facts const& first, Tried const& tried)
{
    auto const& node = first.node(step.node);
    std::vector<std::string> conditions;
    if (auto const& trouble = node.life.trouble; step.code == "start" && trouble && !fails_again(node)) {
        conditions.push_back("its boot does not fail as the last one did: " +
                             logs::text_of(trouble->kind, trouble->subject, trouble->detail));
    } else if (step.code == "replace" && tried.started.contains(step.node) && fails_again(node)) {
        conditions.emplace_back("its boot fails again");
    } else if (step.code == "join" && tried.started.contains(step.node)) {
        conditions.emplace_back("it does not find its peers by itself");
    } else if (step.code == "kill") {
        conditions.emplace_back("it does not answer for some minutes more");
    } else if (step.code == "restore") {
        conditions.emplace_back("its data is not damaged; else the step \"renew\" replaces that of a quorum queue");
    } else if (step.code == "sync" && !tried.started.empty()) {
        conditions.emplace_back("they do not synchronise by themselves");
    }
    if (removal_in(step) && !first.census) {
        conditions.emplace_back("you agree to lose its queues, which can be named only when the other nodes run");
    }
    return fmt::format("{}", fmt::join(conditions, "; "));
}

void start(Facts& facts, Node& node)
{
    if (fails_again(node)) {
        node.life.booted = node.life.booted.value_or(logs::Time{}) + std::chrono::microseconds(1); // as before
        node.process = ProcessState::stopped;
    } else if (auto const state = classify(facts, node);
               state.lacks_cluster_data() && state.membership != Membership::unknown) {
        serve_alone(node);
    } else {
        serve_with_peers(facts, node);
    }
}

void expect_in_groups(Facts& facts, Step const& step, Tried const& tried)
{
    auto const& node = step.node;
    if (auto const removal = removal_in(step)) {
        for (auto& group : facts.census->groups) {
            std::erase_if(group.members, [&](Replica const& member) {
                return group.kind != ReplicaGroup::Kind::metadata && member.node == node;
            });
            if (group.members.empty()) { // it is declared again
                group.members.push_back({.node = removal->peer, .state = Replica::State::leader});
            }
        }
    } else if (step.code == "declare") {
        for (auto queue : facts.undeclared) {
            std::erase_if(facts.census->groups, [&](auto const& group) { return group.key() == queue.key(); });
            queue.declared_size = queue.members.size();
            facts.census->groups.push_back(std::move(queue));
        }
        settle_groups(facts);
    } else if (step.code == "grow") {
        join_groups(facts, node, [&](auto const& group) { return lacks_member(group, node, facts, tried); });
    } else if (step.code == "mirror" || step.code == "reload") {
        for (auto& group : facts.census->groups) {
            group.details.mirrors = group.details.wanted_mirrors;
        }
        facts.census->down_vhosts.erase(node);
    } else if (step.code == "sync") {
        std::erase_if(facts.census->unsynced, [](UnsyncedQueue const& queue) { return queue.is_short(); });
    } else if (step.code == "restore") {
        join_groups(facts, node, [](auto const& group) { return !group.is_queue(); });
        settle_groups(facts);
    }
}

void expect(Facts& facts, Step const& step)
{
    auto& node = facts.node(step.node);
    if (step.code == "cookie") {
        bool const was_blank = classify(facts, node).is_empty();
        node.cookie = cookie_model(facts)->cookie;
        if (step.commands.front().what == decltype(Command::what)(runner::Act::stop)) {
            node.process = ProcessState::stopped;
            node.has_data = !was_blank;
            node.serves = false;
            node.life = {};
        }
    } else if (step.code == "replace") {
        forget(facts, node.name);
        serve_alone(node);
        for (auto const& command : step.commands) {
            node.cookie = command.cookie_of.empty() ? node.cookie : command.input;
        }
    } else if (step.code == "kill") {
        node.process = ProcessState::stopped;
        node.has_data = true;
        node.is_unresponsive = false;
    } else if (step.code == "forget") {
        forget(facts, node.name);
    } else if (step.code == "revive") {
        for (auto& peer : facts.nodes) {
            if (peer.drained) {
                std::erase(*peer.drained, node.name);
            }
        }
    } else if (step.code == "start" || step.code == "restart") {
        for (auto& other : facts.nodes) { // of a partition, all that restart together
            if (std::ranges::find(step.commands, other.name, &Command::node) != step.commands.end()) {
                start(facts, other);
            }
        }
    } else if (!step.finishing) { // resume, reload, join, force-boot
        serve_with_peers(facts, node);
    }
}

} // namespace

std::vector<Decision> foreseen_steps(Facts facts, Wanted const& wanted, Tried tried, Inventory inventory)
{
    constexpr std::size_t k_most = 100; // more than any cluster takes: each node takes each step once
    std::vector<Decision> steps;
    auto const first = facts;
    facts.settled = true;
    if (!facts.census) { // if no node serves, the queues are not known yet, and that is no problem
        facts.census.emplace().has_queues = facts.no_census.empty();
    }
    for (auto& node : facts.nodes) { // there is no time to watch a container fail again
        bool const restarted = node.container && node.supervision && node.supervision->restarts > 0;
        node.crash_loop =
            node.crash_loop || (restarted && !node.serves && (node.life.trouble || node.life.earlier_trouble));
    }
    while (steps.size() < k_most) {
        add_expectations(facts, inventory);
        auto decision = next_step(facts, wanted, tried);
        if (auto const* const wait = std::get_if<Wait>(&decision)) {
            auto const& node = facts.node(wait->node); // one that boots does not answer at first
            bool const hangs = node.is_unresponsive && node.life.state == Life::State::serves;
            auto const waits_on = [&](Facts const& /*facts*/, Tried const& /*tried*/) { return decision; };
            decision = step_for_stall(facts, {*wait, hangs, wanted, tried, waits_on}).value_or(decision);
        }
        steps.push_back(decision);
        if (auto const* const wait = std::get_if<Wait>(&decision)) {
            if (facts.node(wait->node).serves) {
                settle_groups(facts);
                std::erase_if(facts.census->unsynced, [](UnsyncedQueue const& queue) { return !queue.messages; });
            }
            serve_with_peers(facts, facts.node(wait->node));
        } else if (auto const* const step = std::get_if<Step>(&decision)) {
            std::get<Step>(steps.back()).condition = condition_of(*step, first, tried);
            add_step(inventory, facts, *step);
            tried.add(*step, facts.node(step->node).life.booted);
            expect_in_groups(facts, *step, tried);
            expect(facts, *step);
        } else {
            break;
        }
    }
    return steps;
}

} // namespace rmqha::recover
