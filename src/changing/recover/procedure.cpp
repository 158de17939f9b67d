#include "recover/procedure.hpp"

#include "base/error.hpp"
#include "recover/given_up.hpp"
#include "recover/stall.hpp"

#include <algorithm>
#include <utility>

namespace rmqha::recover {
namespace {

constexpr int k_attempts = 3; // a node that has just stopped is still a running one to its peers for a moment

class Recovery final : public procedure::Work {
public:
    Recovery(std::vector<std::string> const& nodes, Wanted const& wanted, procedure::World const& world,
             HealthCheck const& health)
        : m_nodes(nodes),
          m_wanted(wanted),
          m_world(world),
          m_health(health),
          m_lookout(world, unfinished(*world.journal, world.clock.wall())),
          m_file(world)
    {
    }

    Decision next() override
    {
        if (auto wait = wait_for_first_probe()) {
            return *std::move(wait);
        }
        update();
        auto const& tried = m_lookout.tried();
        if (needs_census(m_facts, m_wanted, tried)) {
            add_queues();
        }
        auto decision = m_lookout.decide(
            m_facts, [&] { return next_step(m_facts, m_wanted, tried); }, m_health);
        if (auto const* const stuck = std::get_if<Stuck>(&decision)) {
            throw_if_late(m_world, stuck->reason); // the last look may have had no time to see better
        }
        auto const* const wait = std::get_if<Wait>(&decision);
        m_awaited = wait == nullptr ? "" : wait->node;
        return decision;
    }

    std::optional<Stuck> take(Step const& step) override
    {
        m_file.record(m_facts, step);
        if (m_facts.census) {
            m_before = *m_facts.census;
        }
        m_facts.stamp.clear();
        m_lookout.run(step);
        return std::nullopt;
    }

    void ended(Step const& step) override
    {
        m_lookout.ended(step);
        m_current = step.finishing; // those change only the census
        m_awaited = step.code == "start" ? step.node : "";
    }

    std::optional<Decision> inquire(Wait const& wait, bool is_over) override
    {
        m_awaited.clear();
        update();
        m_lookout.inquire(m_facts, wait);
        if (is_over) {
            add_queues();
        }
        auto const decide = [&](Facts const& facts, Tried const& tried) { return next_step(facts, m_wanted, tried); };
        return step_for_stall(m_facts, {wait, is_over, m_wanted, m_lookout.tried(), decide});
    }

    std::optional<Stuck> unannounced_loss() override
    {
        auto const gone = vanished_queues(m_file.inventory(), m_before, m_facts);
        if (gone.empty()) {
            return std::nullopt;
        }
        return Stuck{gone.front()->members.front().node, "gone since the last step, unannounced: " + labels_of(gone),
                     "Nothing more was done. If a client has deleted that, run the same command again. Otherwise, a "
                     "node that is still to be restarted may have it: " +
                         base::command("rmqha queue list --all-vhosts --node ADDRESS")};
    }

    Outcome outcome(procedure::Outcome steps)
    {
        std::vector<ReplicaGroup> emptied;
        for (auto const& [key, entry] : m_file.inventory().queues) {
            if (entry.loss == Loss::queue && m_lookout.tried().renewed.contains(entry.queue.members.front().node)) {
                emptied.push_back(entry.queue);
            }
        }
        auto comparison = steps.done() ? m_file.close(m_facts) : std::nullopt;
        return {{std::move(steps)}, std::move(m_facts), std::move(emptied), std::move(comparison)};
    }

private:
    void add_queues()
    {
        m_lookout.add_census(m_facts, census_nodes(m_facts), CensusDepth::inventory);
        m_lookout.add_unlisted_queues(m_facts);
        m_file.update(m_facts);
    }

    /// That can take minutes, in which a full look would start RabbitMQ's tools in every pod, again and again.
    std::optional<Wait> wait_for_first_probe() const
    {
        if (m_awaited.empty() || !m_facts.node(m_awaited).serves || !m_facts.node(m_awaited).container) {
            return std::nullopt;
        }
        try {
            auto const now = m_world.runner.status(m_awaited, look_until(m_world), m_world.stop).supervision;
            auto const& before = m_facts.node(m_awaited).supervision;
            if (now && before && now->run == before->run && now->readiness && now->readiness->is_early) {
                return Wait{m_awaited, now->readiness->reason, Progress::limited()};
            }
        } catch (base::Error const&) { // the full look will say why
        }
        return std::nullopt;
    }

    /// While one is waited for, looks only at those that do not serve; at all once one of them does.
    void update()
    {
        if (std::exchange(m_current, false)) {
            return;
        }
        if (!m_awaited.empty()) {
            std::vector<std::string> names;
            for (auto const& node : m_facts.nodes) {
                if (!node.serves) {
                    names.push_back(node.name);
                }
            }
            auto const now = m_lookout.look_where_possible(names);
            if (!m_facts.node(m_awaited).serves && now.serving().empty()) {
                for (auto const& node : now.nodes) {
                    m_facts.node(node.name) = node;
                }
                m_lookout.look_around(m_facts);
                return;
            }
        }
        auto const stamp = m_facts.stamp; // names what is agreed to, so that it stays until something is done
        m_facts = m_lookout.look_where_possible(m_nodes);
        m_facts.stamp = stamp.empty() ? m_facts.stamp : stamp;
        m_lookout.look_around(m_facts);
    }

    std::vector<std::string> const& m_nodes;
    Wanted const& m_wanted;
    procedure::World const& m_world;
    HealthCheck const& m_health;
    Lookout m_lookout;
    InventoryFile m_file;
    Facts m_facts;
    Census m_before{.groups = {}}; ///< at the last step
    bool m_current = false;        ///< nothing has changed since the last look
    std::string m_awaited;         ///< the node that is waited for; empty: none
};

} // namespace

Outcome recover(std::vector<std::string> const& nodes, Wanted const& wanted, procedure::World world,
                HealthCheck const& health)
{
    world.done = "recovered";
    world.subject = wanted.node;
    world.attempts = k_attempts;
    Recovery recovery(nodes, wanted, world, health);
    return recovery.outcome(procedure::run(recovery, world));
}

std::vector<ReplicaGroup> damaged_queues(Facts const& facts, std::chrono::system_clock::time_point now)
{
    std::vector<ReplicaGroup> queues;
    for (auto const& node : facts.nodes) {
        for (auto const& [vhost, name] : node.life.damaged_queues) {
            if (node.life.booted > now - std::chrono::days(1)) {
                queues.push_back({.kind = ReplicaGroup::Kind::classic,
                                  .vhost = vhost,
                                  .name = name,
                                  .members = {{.node = node.name}}});
            }
        }
    }
    return queues;
}

std::vector<std::string> census_nodes(Facts const& facts)
{
    auto const given_up = given_up_nodes(facts);
    auto serving = facts.serving();
    std::erase_if(serving, [&](Node const* node) {
        return contains(given_up, node->name) || classify(facts, *node).data == Data::foreign;
    });
    if (serving.empty()) {
        return {};
    }
    auto const& first = **std::ranges::max_element(serving, {}, [](Node const* node) {
        return std::tuple(node->members.size(), node->running.size(), node->queues.known().size());
    });
    std::vector<std::string> names{first.name};
    std::ranges::copy_if(first.running, std::back_inserter(names),
                         [&](auto const& name) { return name != first.name; });
    return names;
}

Facts look_ahead(std::vector<std::string> const& nodes, Wanted const& wanted, procedure::World const& world)
{
    Lookout lookout(world);
    auto facts = lookout.look_where_possible(nodes);
    lookout.look_around(facts);
    lookout.add_census(facts, census_nodes(facts), CensusDepth::inventory);
    lookout.add_unlisted_queues(facts);
    if (auto const first = next_step(facts, wanted, {}); std::holds_alternative<Wait>(first)) {
        lookout.inquire(facts, std::get<Wait>(first));
    }
    return facts;
}

std::vector<Decision> plan_recovery(Facts const& facts, Wanted const& wanted, Tried const& tried,
                                    procedure::World const& world)
{
    auto decisions = foreseen_steps(facts, wanted, tried, InventoryFile(world).inventory());
    auto running = facts.serving();
    for (auto& decision : decisions) {
        if (auto* const step = std::get_if<Step>(&decision)) {
            auto const stopped = procedure::nodes_stopped_by(*step);
            if (std::erase_if(running, [&](Node const* node) { return stopped.contains(node->name); }) > 0) {
                procedure::add_costs(*step, world);
            }
        }
    }
    return decisions;
}

Tried unfinished(procedure::Journal const& journal, procedure::Journal::Wall now)
{
    constexpr auto k_fresh = std::chrono::hours(1);
    Tried tried;
    journal.read([&](procedure::Journal::Line const& line, auto time) {
        if (line.state == "closed" || now - time > k_fresh) {
            tried = {};
        } else {
            tried.resume(line);
        }
    });
    return tried;
}

} // namespace rmqha::recover
