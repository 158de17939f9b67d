#include "membership/forming.hpp"

#include "base/error.hpp"
#include "base/last_line.hpp"
#include "base/random.hpp"
#include "erlang/eval.hpp"
#include "membership/host_file.hpp"
#include "membership/query.hpp"
#include "recover/replica_decision.hpp"

#include <algorithm>
#include <future>
#include <iterator>
#include <sstream>

namespace rmqha::membership {
namespace {

using procedure::Step;
using procedure::World;

/// What FormFacts have of one node.
struct Host {
    std::string version;
    std::optional<std::string> settings;
    std::optional<std::set<std::string>> plugins;
    std::optional<Holdings> holdings;
    std::optional<runner::Autostart> autostart;
};

/// The atoms of an Erlang list.
std::set<std::string> atoms_in(std::string text)
{
    std::ranges::replace_if(
        text, [](char c) { return c == '[' || c == ']' || c == ',' || c == '\''; }, ' ');
    std::istringstream stream(text);
    return {std::istream_iterator<std::string>(stream), {}};
}

template <typename Value>
void note(std::map<std::string, Value>& known, std::string const& node, std::optional<Value> const& value)
{
    known.erase(node);
    if (value) {
        known.emplace(node, *value);
    }
}

class HostLook {
public:
    HostLook(recover::Node const& node, World const& world, base::TimePoint deadline)
        : m_node(node), m_world(world), m_deadline(deadline)
    {
    }

    Host take(FormFacts const& old) const
    {
        auto const& name = m_node.name;
        auto const plugins = old.plugins.find(name);
        auto const holdings = old.holdings.find(name);
        Host host{.version = m_node.version,
                  .settings = read_host_file(m_world.runner, name, m_node.places.settings, m_deadline, m_world.stop),
                  .plugins = {},
                  .holdings = {},
                  .autostart = m_node.supervision ? m_node.supervision->autostart : std::nullopt};
        if (plugins != old.plugins.end()) {
            host.plugins = plugins->second;
        } else if (m_node.serves) {
            host.plugins = atoms_in(query(m_world, name, erlang::eval_command(erlang::k_enabled_plugins)));
        }
        if (auto const known = old.versions.find(name); host.version.empty() && known != old.versions.end()) {
            host.version = known->second;
        } else if (host.version.empty()) {
            host.version = base::last_line(query(m_world, name, {"rabbitmqctl", "version"}));
        }
        if (holdings != old.holdings.end()) {
            host.holdings = holdings->second;
        } else if (m_node.serves && m_node.members.size() < 2) {
            host.holdings = ask_for_holdings(m_world, name);
        }
        return host;
    }

private:
    recover::Node const& m_node;
    World const& m_world;
    base::TimePoint m_deadline;
};

/// Adds the version, settings, plugins and holdings of each host to `facts`, or of the node `only` if one is given.
/// Answers that are still valid are reused.
void ask_hosts(FormFacts& facts, std::string const& only, recover::Lookout const& lookout, World const& world)
{
    auto const old = facts;
    auto const until = lookout.look_until();
    std::map<std::string, std::future<Host>> hosts;
    for (auto const& node : old.nodes.nodes) {
        if (node.unreached.empty() && (only.empty() || node.name == only)) {
            hosts[node.name] = std::async(std::launch::async, [&] { return HostLook(node, world, until).take(old); });
        }
    }
    for (auto& [name, future] : hosts) {
        auto host = future.get();
        facts.versions[name] = host.version;
        note(facts.plugins, name, host.plugins);
        note(facts.settings, name, host.settings);
        note(facts.holdings, name, host.holdings);
        note(facts.autostarts, name, host.autostart);
    }
}

class Forming final : public MemberWork {
public:
    Forming(Blueprint const& cluster, JoinWanted const& wanted, World const& world)
        : MemberWork(world), m_cluster(cluster), m_wanted(wanted)
    {
    }

    procedure::Decision next() override
    {
        if (m_joining) {
            auto decision = m_joining->next();
            if (!std::holds_alternative<procedure::Done>(decision)) {
                return decision;
            }
            m_joining.reset();
        }
        auto decision = prepare();
        if (!m_busy.empty() && std::holds_alternative<procedure::Done>(decision)) {
            m_busy.clear(); // before a join, and at the end, all are looked at
            decision = prepare();
        }
        if (!std::holds_alternative<procedure::Done>(decision)) {
            return decision;
        }
        auto const joiner = next_joiner(m_facts, m_cluster);
        if (joiner.empty()) {
            if (m_facts.running.empty()) {
                add_running_settings(m_facts, m_world);
            }
            decision = final_step(m_facts, m_cluster);
            return std::holds_alternative<procedure::Done>(decision) ? complete_replicas() : decision;
        }
        m_joining.emplace(joiner, first_member(m_facts, m_cluster).name, m_wanted, m_world);
        return next();
    }

    std::optional<procedure::Stuck> take(Step const& step) override
    {
        if (step.code != "enable") {
            m_facts.plugins.erase(step.node);
        }
        return m_joining ? m_joining->take(step) : MemberWork::take(step);
    }

    void ended(Step const& step) override
    {
        if (!m_joining && step.code == "undo") { // it must come back to the same node
            m_joining.emplace(step.node, first_member(m_facts, m_cluster).name, m_wanted, m_world);
            m_busy.clear();
        }
        if (m_joining) {
            m_joining->ended(step);
        } else {
            MemberWork::ended(step);
        }
    }

    std::vector<std::string> not_restarted() const
    {
        std::vector<std::string> names;
        for (auto const& [name, running] : m_facts.running) {
            if (running.restarted != true) {
                names.push_back(name);
            }
        }
        return names;
    }

private:
    procedure::Decision complete_replicas()
    {
        if (m_cluster.nodes.size() < 2) {
            return procedure::Done{};
        }
        auto& facts = m_facts.nodes;
        m_lookout.add_census(facts, m_cluster.nodes, recover::CensusDepth::states);
        return m_lookout.decide(
            facts, [&] { return recover::step_for_replicas(facts, {}, m_lookout.tried()).value_or(procedure::Done{}); },
            {});
    }

    procedure::Decision prepare()
    {
        if (m_busy.empty()) {
            m_facts.nodes = m_lookout.look(m_cluster.nodes);
        } else {
            m_facts.nodes.node(m_busy) = m_lookout.look({m_busy}).nodes.front();
        }
        if (!urgent_step(m_facts, m_cluster)) {
            ask_hosts(m_facts, m_busy, m_lookout, m_world);
        }
        auto decision = prepare_step(m_facts, m_cluster, m_new_cookie, m_lookout.tried(), m_wanted);
        if (auto const* const step = std::get_if<Step>(&decision)) {
            m_busy = step->node;
        } else if (auto const* const wait = std::get_if<procedure::Wait>(&decision)) {
            m_busy = wait->node;
        }
        return decision;
    }

    Blueprint const& m_cluster;
    JoinWanted const& m_wanted;
    std::string m_busy; ///< the node that the last step was for, or that is waited for
    std::string const m_new_cookie = base::random_word(32);
    FormFacts m_facts;
    std::optional<Joining> m_joining;
};

class Dissolving final : public MemberWork {
public:
    Dissolving(std::vector<std::string> const& nodes, World const& world) : MemberWork(world), m_nodes(nodes) {}

    procedure::Decision next() override
    {
        auto const facts = m_lookout.look(m_nodes);
        if (!m_held) {
            m_held = held_by(facts, m_world);
        }
        return dissolve_step(facts, *m_held);
    }

    static std::string held_by(recover::Facts const& facts, World const& world)
    {
        auto const serving = facts.serving();
        return serving.empty() ? "" : to_text(ask_for_holdings(world, serving.front()->name));
    }

private:
    std::vector<std::string> const& m_nodes;
    std::optional<std::string> m_held; ///< before anything was deleted
};

} // namespace

FormFacts look_for_form(Blueprint const& cluster, recover::Lookout& lookout, World const& world)
{
    FormFacts facts{.nodes = lookout.look(cluster.nodes)};
    ask_hosts(facts, {}, lookout, world);
    return facts;
}

void add_running_settings(FormFacts& facts, World const& world)
{
    std::map<std::string, std::future<RunningSettings>> answers;
    for (auto const* const node : facts.nodes.serving()) {
        if (facts.settings.contains(node->name)) {
            answers[node->name] = std::async(std::launch::async, [&, node] {
                return ask_for_running_settings(*node, facts.settings.at(node->name), world);
            });
        }
    }
    for (auto& [name, answer] : answers) {
        facts.running[name] = answer.get();
    }
}

Formed form(Blueprint const& cluster, JoinWanted const& wanted, World const& world)
{
    Forming forming(cluster, wanted, world);
    auto outcome = procedure::run(forming, world);
    return {std::move(outcome), forming.not_restarted()};
}

std::vector<procedure::Decision> plan_form(Blueprint const& cluster, JoinWanted const& wanted, World const& world)
{
    recover::Lookout lookout(world);
    return foreseen_steps(look_for_form(cluster, lookout, world), cluster, wanted);
}

procedure::Outcome dissolve(std::vector<std::string> const& nodes, World world)
{
    world.done = "dissolved";
    world.attempts = 2; // forget_cluster_node removes the node even when it fails for a queue or stream
    Dissolving dissolving(nodes, world);
    return procedure::run(dissolving, world);
}

std::vector<procedure::Decision> plan_dissolve(std::vector<std::string> const& nodes, World const& world)
{
    auto const facts = recover::Lookout(world).look(nodes);
    return foreseen_dissolve(facts, Dissolving::held_by(facts, world));
}

} // namespace rmqha::membership
