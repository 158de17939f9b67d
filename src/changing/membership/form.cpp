#include "membership/form.hpp"

#include "base/advice.hpp"
#include "membership/host_file.hpp"
#include "recover/replacement.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace rmqha::membership {
namespace {

using procedure::Command;
using procedure::Decision;
using procedure::Step;
using procedure::Stuck;
using recover::contains;
using recover::Node;
using runner::Act;
using runner::ProcessState;
using Words = std::vector<std::string>;

bool is_alone(Node const& node)
{
    return node.members.size() < 2;
}

/// The node's data as text. Empty if it has none, or was not asked.
std::string data_on(FormFacts const& facts, Node const& node)
{
    auto const holdings = facts.holdings.find(node.name);
    return holdings == facts.holdings.end() ? "" : to_text(holdings->second);
}

/// A first member that is by itself, and has data: the others are to join a node in service.
bool is_in_service(FormFacts const& facts, Blueprint const& cluster, Node const& node)
{
    return cluster.nodes.size() > 1 && node.serves && node.name == first_member(facts, cluster).name &&
           (!node.gave_up.empty() || !data_on(facts, node).empty());
}

/// The join would refuse this node too, but only after a restart that loses its non-persistent messages.
std::optional<Stuck> stuck_at_joiner(FormFacts const& facts, Blueprint const& cluster, JoinWanted const& wanted)
{
    auto const& first = first_member(facts, cluster);
    for (auto const& name : cluster.nodes) {
        auto const& node = facts.nodes.node(name);
        if (node.name == first.name || !node.serves || !is_alone(node)) {
            continue;
        }
        if (auto stuck = first.serves ? unlike_versions(node, first) : std::nullopt) {
            return stuck;
        }
        if (auto const held = data_on(facts, node); !held.empty() && !wanted.discard_data) {
            auto stuck = refusal_to_discard(node.name, held);
            if (first.serves && is_alone(first) && !is_in_service(facts, cluster, first)) {
                stuck.remedy += fmt::format("\nTo keep it, make {} the first node in the file.", node.name);
            }
            return stuck;
        }
    }
    return std::nullopt;
}

/// The cookie that the node should have; `of` tells where from.
struct Cookie {
    std::string of;
    std::string text;
};

Cookie cookie_for_all(FormFacts const& facts, Blueprint const& cluster, std::string const& new_cookie,
                      recover::Tried const& tried)
{
    auto const& first = first_member(facts, cluster);
    bool const same =
        std::ranges::all_of(facts.nodes.nodes, [&](Node const& node) { return node.cookie == first.cookie; });
    constexpr std::size_t k_erlang_cookie_size = 20; // of the weak one that Erlang makes by itself
    bool const is_configured = tried.contains("configure", first.name) ||
                               (facts.settings.contains(first.name) && first.cookie.size() > k_erlang_cookie_size);
    bool const settled = same || !is_alone(first) || is_in_service(facts, cluster, first) || is_configured;
    return settled ? Cookie{first.name, first.cookie} : Cookie{procedure::k_new_cookie, new_cookie};
}

void add_file(std::vector<Command>& commands, Node const& node, std::string const& text)
{
    std::ranges::copy(
        write_commands({.node = node.name, .path = node.places.settings, .text = text}, node.places.cookie),
        std::back_inserter(commands));
}

/// What the clients of a node lose that restarts.
std::string loss_by_restart(FormFacts const& facts, Node const& node, recover::Tried const& tried)
{
    constexpr auto* k_lost = "its client connections, temporary queues and non-persistent messages";
    if (!facts.holdings.contains(node.name) && recover::wait_for_silent(node, tried)) {
        return fmt::format("{} (the node does not answer, so what it holds is not known)", k_lost);
    }
    auto const held = data_on(facts, node);
    return held.empty() ? "" : fmt::format("{} (the node holds {})", k_lost, held);
}

std::optional<Step> settings_step(FormFacts const& facts, Blueprint const& cluster, Node const& node,
                                  Cookie const& cookie, recover::Tried const& tried)
{
    auto const wanted = settings_text(cluster, facts.versions.at(node.name));
    auto const found = facts.settings.find(node.name);
    bool const is_set = found != facts.settings.end() && found->second == wanted;
    if (!is_alone(node) || is_in_service(facts, cluster, node)) {
        Step step{.code = "settings", .node = node.name, .reason = "its settings differ", .loss = {}, .commands = {}};
        add_file(step.commands, node, wanted);
        return is_set ? std::nullopt : std::optional(step);
    }
    bool const other_cookie = node.cookie != cookie.text;
    if (is_set && !other_cookie) {
        return std::nullopt;
    }
    Step step{.code = "configure",
              .node = node.name,
              .reason = is_set         ? "its Erlang cookie differs"
                        : other_cookie ? "its settings and its Erlang cookie differ"
                                       : "its settings differ",
              .loss = loss_by_restart(facts, node, tried),
              .commands = {}};
    if (node.is_active()) {
        step.commands.push_back({node.name, Act::stop}); // its tools need the cookie that it was started with
    }
    if (auto const& first = first_member(facts, cluster);
        first.name != node.name && first.serves && classify(facts.nodes, node).lacks_cluster_data()) {
        recover::add_forget(step.commands, node, first);
    }
    if (other_cookie) {
        recover::add_cookie(step.commands, node, cookie.of, cookie.text);
    }
    if (!is_set) {
        add_file(step.commands, node, wanted);
    }
    step.commands.push_back({node.name, Act::start});
    return step;
}

std::optional<Decision> plugins_step(FormFacts const& facts, Blueprint const& cluster, Node const& node,
                                     recover::Tried const& tried)
{
    auto const& enabled = facts.plugins.at(node.name);
    Words missing;
    std::ranges::copy_if(cluster.plugins, std::back_inserter(missing),
                         [&](auto const& plugin) { return !enabled.contains(plugin); });
    if (missing.empty()) {
        return std::nullopt;
    }
    Words argv{"rabbitmq-plugins", "enable"};
    argv.insert(argv.end(), missing.begin(), missing.end());
    if (tried.contains("plugins", node.name)) {
        return Stuck{node.name,
                     fmt::format("the plugin {} is still not enabled", missing.front()),
                     "Check what this does on its host:",
                     {{node.name, argv}}};
    }
    return Step{.code = "plugins",
                .node = node.name,
                .reason = fmt::format("to enable {}", fmt::join(missing, ", ")),
                .loss = {},
                .commands = {{node.name, argv}}};
}

/// RPM packages leave the service disabled.
std::optional<Decision> autostart_step(FormFacts const& facts, Node const& node, recover::Tried const& tried)
{
    auto const found = facts.autostarts.find(node.name);
    if (found == facts.autostarts.end() || found->second.enabled) {
        return std::nullopt;
    }
    std::vector<Command> const commands{{node.name, found->second.enable}};
    if (tried.contains("enable", node.name)) {
        return Stuck{node.name, "its service is still disabled", "Check what this does on its host:", commands};
    }
    return Step{.code = "enable",
                .node = node.name,
                .reason = "its service does not start at boot",
                .loss = {},
                .commands = commands};
}

/// What it takes for the node to run, by itself or among the members of its cluster.
Decision starting_step(FormFacts const& facts, Node const& node, recover::Tried const& tried)
{
    recover::Facts own{.nodes = {node}, .stamp = facts.nodes.stamp};
    for (auto const& other : facts.nodes.nodes) {
        if (other.name != node.name && (contains(other.members, node.name) || contains(node.members, other.name))) {
            own.nodes.push_back(other);
        }
    }
    if (!is_alone(node) && own.serving().empty()) { // one that lost its first joiner pauses itself, as a minority
        auto decision = recover::step_for_dead_cluster(own, {}, tried);
        return std::holds_alternative<Stuck>(decision)
                   ? Stuck{node.name, "it is a member of a cluster that is down",
                           "Bring that back first: " + base::command("rmqha failover recover --cluster")}
                   : decision;
    }
    return recover::step_for_node(own, node.name, tried);
}

/// Starts a node that may have died as it joined the first member. That one restarts itself then, as a minority, and
/// with Mnesia its boot does not go on until the joiner has reported how their last transaction ended.
std::optional<Step> start_of_dead_joiner(FormFacts const& facts, Blueprint const& cluster, Cookie const& cookie,
                                         recover::Tried const& tried)
{
    for (auto const& node : facts.nodes.nodes) {
        bool const dead = node.process == ProcessState::stopped && !tried.started.contains(node.name);
        bool const may_have_joined = node.outlived_by && node.members.size() <= 2;
        if (dead && may_have_joined && !settings_step(facts, cluster, node, cookie, tried)) {
            return Step{.code = "start",
                        .node = node.name,
                        .reason = "not running, and another node may be waiting for it",
                        .loss = {},
                        .commands = {{node.name, Act::start}}};
        }
    }
    return std::nullopt;
}

void expect_configured(FormFacts& facts, Blueprint const& cluster, Step const& step, std::string const& new_cookie)
{
    auto& node = facts.nodes.node(step.node);
    if (step.code == "plugins") {
        facts.plugins[node.name].insert(cluster.plugins.begin(), cluster.plugins.end());
        return;
    }
    if (step.code == "enable") {
        facts.autostarts[node.name].enabled = true;
        return;
    }
    facts.settings[node.name] = settings_text(cluster, facts.versions.at(node.name));
    for (auto const& command : step.commands) {
        if (!command.cookie_of.empty()) {
            node.cookie = command.cookie_of == procedure::k_new_cookie ? new_cookie : command.input;
        }
    }
}

void expect_joined(FormFacts& facts, std::string const& joiner, std::string const& peer)
{
    auto names = facts.nodes.node(peer).members;
    names.push_back(joiner);
    for (auto const& name : names) {
        if (std::ranges::count(facts.nodes.nodes, name, &Node::name) > 0) {
            auto& node = facts.nodes.node(name);
            node.members = node.running = names;
        }
    }
}

} // namespace

Node const& first_member(FormFacts const& facts, Blueprint const& cluster)
{
    for (bool const is_survivor : {true, false}) {
        for (auto const& name : cluster.nodes) {
            auto const& node = facts.nodes.node(name);
            if (node.serves && (is_survivor ? !node.gave_up.empty() : !is_alone(node))) {
                return node;
            }
        }
    }
    return facts.nodes.node(cluster.nodes.front());
}

std::optional<Step> urgent_step(FormFacts const& facts, Blueprint const& cluster)
{
    for (auto const& node : facts.nodes.nodes) {
        if (auto step = half_join_step(node, first_member(facts, cluster), facts.nodes.stamp)) {
            return step;
        }
    }
    return std::nullopt;
}

Decision prepare_step(FormFacts const& facts, Blueprint const& cluster, std::string const& new_cookie,
                      recover::Tried const& tried, JoinWanted const& wanted)
{
    if (auto const undo = urgent_step(facts, cluster)) {
        return *undo;
    }
    for (auto const& node : facts.nodes.nodes) {
        if (!node.unreached.empty()) {
            return Stuck{node.name, node.unreached, "Bring its host back, or let rmqha log in there, and try again."};
        }
        auto const& first = first_member(facts, cluster);
        if (contains(first.gave_up, node.name) && !contains(first.members, node.name) && !is_alone(node)) {
            return Stuck{node.name, "it was given up, and still has its old data",
                         "To bring it back empty: " + base::command("rmqha failover recover --cluster")};
        }
        auto const may_count_it = [&](Node const& other) {
            return other.has_data && facts.settings.contains(other.name);
        };
        if (classify(facts.nodes, node).data == recover::Data::none && !first.serves &&
            std::ranges::any_of(facts.nodes.nodes, may_count_it)) {
            return Stuck{node.name, "it has no data, and the nodes that have are down",
                         "Bring them back first: " + base::command("rmqha failover recover --cluster")};
        }
        // Erlang makes a cookie when there is none. That first boot must end before the node is stopped again.
        bool const started = tried.contains("start", node.name);
        bool const never_ran = node.cookie.empty() && (node.process == ProcessState::stopped || started);
        bool const first_boot =
            started && node.process == ProcessState::running && is_alone(node) && !facts.settings.contains(node.name);
        if (!node.serves && (never_ran || first_boot)) {
            return starting_step(facts, node, tried);
        }
        if (node.cookie.empty()) {
            return Stuck{node.name, "its Erlang cookie cannot be read: " + node.places.cookie,
                         "Install RabbitMQ there first. If it is installed, the login may need --runner-sudo."};
        }
    }
    if (auto const stuck = stuck_at_joiner(facts, cluster, wanted)) {
        return *stuck;
    }
    auto const cookie = cookie_for_all(facts, cluster, new_cookie, tried);
    std::vector<std::string> names{first_member(facts, cluster).name}; // the others get its cookie
    std::ranges::copy_if(cluster.nodes, std::back_inserter(names), [&](auto const& name) { return name != names[0]; });
    for (auto const& name : names) {
        auto const& node = facts.nodes.node(name);
        if (auto const step = settings_step(facts, cluster, node, cookie, tried)) {
            constexpr int k_most_times = 3; // the cookie that all get may change meanwhile
            return tried.times(step->code, name) < k_most_times ? Decision{*step}
                                                                : recover::no_help(node, step->reason);
        }
        if (!node.serves) {
            auto const decision = starting_step(facts, node, tried);
            bool const waits = std::holds_alternative<procedure::Wait>(decision);
            auto const start = waits ? start_of_dead_joiner(facts, cluster, cookie, tried) : std::nullopt;
            return start ? *start : decision;
        }
        if (auto const decision = plugins_step(facts, cluster, node, tried)) {
            return *decision;
        }
        if (auto const decision = autostart_step(facts, node, tried)) {
            return *decision;
        }
    }
    return procedure::Done{};
}

std::string next_joiner(FormFacts const& facts, Blueprint const& cluster)
{
    auto const& first = first_member(facts, cluster);
    auto const found = std::ranges::find_if(cluster.nodes, [&](std::string const& name) {
        return name != first.name &&
               !(contains(first.running, name) && contains(facts.nodes.node(name).members, first.name));
    });
    return found == cluster.nodes.end() ? "" : *found;
}

Decision final_step(FormFacts const& facts, Blueprint const& cluster)
{
    for (auto const& member : first_member(facts, cluster).members) {
        if (!contains(cluster.nodes, member)) {
            return Stuck{member, "it is a member of the cluster, and not in its file",
                         "Add it to the file, or remove it: " + base::command("rmqha cluster forget {}", member)};
        }
    }
    for (auto const& [name, running] : facts.running) {
        if (!running.problem.empty()) {
            return Stuck{name, "its settings cannot be checked: " + running.problem, "Run the same command again."};
        }
        if (!running.others.empty()) {
            auto const& [key, other] = *running.others.begin();
            return Stuck{name, fmt::format("the setting {} is not in force: {}", key, other.reason),
                         base::advice("Correct that, restart the node ({}), and run the same command again.",
                                      base::command("rmqha cluster rolling-restart"))};
        }
    }
    return procedure::Done{};
}

std::vector<Decision> foreseen_steps(FormFacts facts, Blueprint const& cluster, JoinWanted const& wanted)
{
    std::string const new_cookie = "a new one";
    recover::Tried tried;
    std::vector<Decision> steps;
    for (;;) {
        auto decision = prepare_step(facts, cluster, new_cookie, tried, wanted);
        auto const joiner = next_joiner(facts, cluster);
        if (std::holds_alternative<procedure::Done>(decision)) {
            auto const& first = first_member(facts, cluster);
            decision =
                joiner.empty()
                    ? final_step(facts, cluster)
                    : join_step({.joiner = facts.nodes.node(joiner), .peer = first, .holdings = facts.holdings[joiner]},
                                wanted, {});
        }
        steps.push_back(decision);
        auto const* const step = std::get_if<Step>(&decision);
        if (step == nullptr) {
            return steps;
        }
        tried.add(step->code, step->node, {});
        if (step->code == "join") {
            expect_joined(facts, joiner, first_member(facts, cluster).name);
        } else if (step->code == "configure" || step->code == "settings" || step->code == "plugins" ||
                   step->code == "enable") {
            expect_configured(facts, cluster, *step, new_cookie);
        } else { // what a node that does not run is and holds shows once it does
            return steps;
        }
    }
}

} // namespace rmqha::membership
