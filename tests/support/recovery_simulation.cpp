#include "support/recovery_simulation.hpp"

#include "recover/rescue_steps.hpp"
#include "recover/stall.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

namespace rmqha::test::model {
namespace {

using recover::Step;

bool says(std::string_view text, std::string_view words)
{
    return text.contains(words);
}

/// What follows each `mark`, up to one of the characters in `ends`.
std::vector<std::string_view> phrases_after(std::string_view text, std::string_view mark, char const* ends)
{
    std::vector<std::string_view> phrases;
    while (says(text, mark)) {
        text.remove_prefix(text.find(mark) + mark.size());
        phrases.push_back(text.substr(0, text.find_first_of(ends)));
    }
    return phrases;
}

bool is_rescue(Request const& request)
{
    return request.lost.size() > 0 && !request.cluster;
}

recover::Decision decide(Simulation const& state, recover::Facts& facts)
{
    auto const& request = state.request;
    recover::RescueOptions const options{.lost = names_of(request.lost)};
    auto const ask = [&](std::vector<std::string> const& nodes) {
        if (!nodes.empty()) {
            facts.census = census_of(state.cluster, nodes);
        }
    };
    is_rescue(request) ? ask_survivors(facts, options, ask) : ask(census_nodes(facts));
    add_expectations(facts, state.inventory);
    recover::Wanted const wanted{.node = request.node.size() == 0 ? "" : names_of(request.node).front(),
                                 .force_boot = request.force_boot,
                                 .lost = options.lost,
                                 .replace = request.replace};
    auto const rule = [&](recover::Facts const& seen, recover::Tried const& tried) {
        return is_rescue(request) ? rescue_step(seen, options, tried) : next_step(seen, wanted, tried);
    };
    auto decision = rule(facts, state.tried);
    if (auto const* const wait = std::get_if<recover::Wait>(&decision);
        wait != nullptr && !Cluster(state.cluster).pass_time()) {
        inquire(state.cluster, facts);
        return step_for_stall(facts, {*wait, true, wanted, state.tried, rule})
            .value_or(recover::Stuck{wait->node, wait->reason, "none for " + wait->reason});
    }
    auto const* const step = std::get_if<Step>(&decision);
    auto const objection = step != nullptr ? state.tried.expectations.objection_to(*step) : std::nullopt;
    return objection ? *objection : decision;
}

/// What the user learns from the question.
void agree(Cluster& cluster, Step const& step)
{
    for (auto const& queue : step.lost_queues) {
        cluster.named.at(static_cast<std::size_t>(std::ranges::find(k_queues, queue.name) - k_queues.begin())) = true;
    }
    cluster.may_lose_newest =
        cluster.may_lose_newest || says(step.loss, "newer than that of") || says(step.loss, "changes made after");
    for (auto const phrase : phrases_after(step.loss, "made only on ", ";")) {
        cluster.losers.add(cluster.hosts[static_cast<unsigned>(std::countr_zero(nodes_in(phrase).bits))].files.side);
    }
}

/// The next run knows only the journal, and the inventory.
Simulation killed(Simulation state, Step const& step)
{
    recover::Tried journal;
    if (!is_rescue(state.request)) {
        for (auto const& [code, node] : state.tried.steps) {
            journal.resume({.node = node, .to = code, .state = "begun"});
            journal.resume({.node = node, .to = code, .state = "done"});
        }
        journal.resume({.node = step.node, .to = step.code, .state = "begun"});
    }
    state.tried = journal;
    return state;
}

void open_firewalls(Cluster& cluster)
{
    for (auto& host : cluster.hosts) {
        host.is_cut_off = false;
    }
}

/// Returns whether all its commands have succeeded.
bool take(Simulation& state, recover::Facts const& facts, Step const& step, std::vector<Simulation>* mishaps)
{
    if (step.loss.empty() && recover::removal_in(step) && !is_rescue(state.request)) {
        throw Violation("1: a node is made to begin anew without a question");
    }
    if (!step.loss.empty()) {
        agree(state.cluster, step);
    }
    add_step(state.inventory, facts, step);
    auto const end = [&](Simulation& one, bool has_succeeded) {
        if (has_succeeded || step.finishing) {
            one.tried.add(step, std::nullopt, {.has_failed = !has_succeeded});
        } else {
            one.tried.add_failure(step);
        }
        return has_succeeded;
    };
    for (auto const& command : step.commands) {
        if (mishaps != nullptr) {
            end(mishaps->emplace_back(state), false);
        }
        if (!state.cluster.obey(command)) {
            open_firewalls(state.cluster); // the error of RabbitMQ's tool says that it cannot connect
            return end(state, false);
        }
        if (mishaps != nullptr) {
            mishaps->push_back(killed(state, step));
        }
    }
    return end(state, true);
}

void check_recovered(Simulation const& state, recover::Facts const& facts)
{
    auto const& cluster = state.cluster;
    auto const serving =
        nodes_where([&](unsigned i) { return cluster.is_sound(i) && cluster.hosts[i].run == Run::serving; });
    auto const wanted = state.request.cluster ? serving : state.request.node;
    bool is_well = serving == cluster.members && cluster.online() == cluster.replicas &&
                   ((wanted.bits & ~cluster.replicas.bits) == 0 || cluster.replicas.size() >= 3) &&
                   compare(state.inventory, facts).is_healthy();
    for (auto const i : k_nodes | std::views::take(cluster.nodes().size())) {
        if (serving.has(i) && cluster.losers.has(cluster.hosts[i].files.side)) {
            throw Violation("7: the side that was announced to lose goes on");
        }
        bool const is_intact = cluster.homes[i] == i && cluster.hosts[i].files.has_messages;
        is_well = is_well &&
                  (cluster.deleted_before.has(i) || (serving.has(cluster.homes[i]) && (is_intact || cluster.named[i])));
        is_well = is_well && (!state.request.cluster || cluster.hosts[i].power != Power::on || serving.has(i));
    }
    if (!is_well) {
        throw Violation("4: \"recovered\", but a node or queue is not back");
    }
}

bool power_on(Cluster& cluster, Set nodes)
{
    auto const before = cluster;
    for (auto const i : k_nodes) {
        if (nodes.has(i) && cluster.hosts[i].power == Power::off) {
            cluster.hosts[i].power = Power::on;
        }
    }
    return cluster != before;
}

/// The command lines that a remedy offers, in its order.
std::vector<Request> offers_in(recover::Stuck const& stuck, Request const& request, Set can_start)
{
    auto const remedy = stuck.remedy.text();
    std::vector<Request> offers;
    bool const needs_member = says(remedy, " first. Otherwise") || says(remedy, " first, and try");
    if (needs_member && (nodes_in(stuck.reason).bits & can_start.bits) != 0) {
        offers.push_back({.cluster = true});
    }
    for (auto const arguments : phrases_after(remedy, "rmqha failover recover ", "\n")) {
        offers.push_back(request_in(arguments));
    }
    if (says(remedy, " to --lost")) {
        offers.emplace_back(request).lost.bits |= nodes_in(stuck.node).bits;
    }
    return offers;
}

/// The user brings back what hosts they can, and knows which nodes are not lost. Of the rest, they take the first
/// offer.
void follow(Simulation& state, recover::Stuck const& stuck)
{
    auto const remedy = stuck.remedy.text();
    auto& cluster = state.cluster;
    if (power_on(cluster, nodes_in(stuck.node + stuck.reason + remedy))) {
        return;
    }
    auto const before = cluster;
    if (says(remedy, "in the firewall")) {
        open_firewalls(cluster);
        return;
    }
    if (says(remedy, "give up its data")) {
        cluster.condemned.bits |= nodes_in(stuck.node).bits;
    }
    auto const keeps = nodes_where([&](unsigned i) { return cluster.is_sound(i) && !cluster.condemned.has(i); });
    if ((state.request.lost.bits & keeps.bits) != 0) { // the refusal shows them their mistake
        state.request = {.cluster = true};
        return;
    }
    for (auto const phrase : phrases_after(remedy, "top ", ",.:")) { // "Stop it.", "stop rabbit@a and rabbit@b,"
        auto nodes = nodes_in(phrase.starts_with("it") ? stuck.node + stuck.reason : std::string(phrase));
        nodes.bits &= nodes_where([&](unsigned i) { return !keeps.has(i); }).bits;
        for (auto const& name : names_of(nodes)) {
            cluster.obey({name, runner::Act::stop});
        }
    }
    if (!stuck.commands.empty() && cluster != before) { // they only stop nodes
        return;
    }
    for (auto const& offer : offers_in(stuck, state.request, keeps)) {
        bool const is_complete = offer.cluster || offer.node.size() + offer.lost.size() > 0;
        if (is_complete && ((offer.replace ? offer.node : offer.lost).bits & keeps.bits) == 0 &&
            offer != state.request) {
            state.request = offer;
            return;
        }
    }
    if (cluster == before) {
        throw Violation("5: no way on from: " + stuck.remedy.text());
    }
}

} // namespace

Request request_in(std::string_view arguments)
{
    auto const lost = std::min(arguments.find("--lost"), arguments.size());
    return {.node = nodes_in(arguments.substr(0, lost)),
            .lost = nodes_in(arguments.substr(lost)),
            .cluster = says(arguments, "--cluster"),
            .force_boot = says(arguments, "--force-boot"),
            .replace = says(arguments, "--replace")};
}

std::string Simulation::key() const
{
    static_assert(std::has_unique_object_representations_v<Cluster> &&
                  std::has_unique_object_representations_v<Request>);
    std::string key(reinterpret_cast<char const*>(&cluster), sizeof cluster);
    key.append(reinterpret_cast<char const*>(&request), sizeof request);
    for (auto const& [code, node] : tried.steps) {
        (key += code) += {node.back(), static_cast<char>(std::min(tried.times(code, node), 9))};
    }
    for (auto const i : k_nodes) {
        auto const name = name_of(i);
        key += {char(tried.started.contains(name)), char(tried.emptied.contains(name)),
                char(tried.renewed.contains(name))};
    }
    for (auto const& [queue, entry] : inventory.queues) {
        (key += queue.second) += {char(entry.loss == recover::Loss::queue), char(entry.queue.members.size()),
                                  char(entry.source == recover::Inventory::Source::disk)};
    }
    return key + char(inventory.is_listed) + tried.expectations.key();
}

bool Simulation::advance(std::vector<Simulation>* mishaps, std::string* trace)
{
    auto const note = [&](std::string const& what, std::string const& text) {
        if (trace != nullptr) {
            *trace += fmt::format("  {} {}\n", what, text);
        }
    };
    if (trace != nullptr && tried.steps.empty()) {
        note("$", fmt::format("{}{} lost={}", request.cluster ? "cluster" : "", names_of(request.node),
                              names_of(request.lost)));
    }
    auto facts = observe(cluster);
    auto const decision = decide(*this, facts);
    if (auto const* const step = std::get_if<Step>(&decision)) {
        for (auto const& one : step->code == "give-up" ? rescue_steps(facts, {.lost = names_of(request.lost)}, tried)
                                                       : std::vector{*step}) {
            note(one.code, one.node);
            if (!take(*this, facts, one, mishaps)) {
                note("failed", "");
                break;
            }
        }
        return true;
    }
    if (auto const* const wait = std::get_if<recover::Wait>(&decision)) {
        note("wait", wait->reason);
        cluster.pass_time();
        return true;
    }
    tried = {};
    if (auto const* const stuck = std::get_if<recover::Stuck>(&decision)) {
        note(stuck->node, stuck->reason);
        follow(*this, *stuck);
        return true;
    }
    note("recovered", "");
    check_recovered(*this, facts);
    inventory = {};
    bool const was_whole = std::exchange(request, {.cluster = true}).cluster;
    return power_on(cluster, nodes_where([](unsigned) { return true; })) || !was_whole;
}

} // namespace rmqha::test::model
