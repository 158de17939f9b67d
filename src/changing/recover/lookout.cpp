#include "recover/lookout.hpp"

#include "base/error.hpp"
#include "logs/words.hpp"
#include "recover/look.hpp"
#include "recover/look_around.hpp"
#include "recover/recency.hpp"
#include "recover/removal.hpp"
#include "recover/replica_decision.hpp"
#include "recover/stall.hpp"

#include <algorithm>
#include <future>

namespace rmqha::recover {
namespace {

using namespace std::chrono_literals;

constexpr auto k_least_look_time = 3s;
constexpr auto k_pause = 1s;
constexpr auto k_time_to_settle = 1min;
constexpr int k_looks = 5;
constexpr int k_looks_at_failed = 2;

} // namespace

Facts Lookout::look(std::vector<std::string> const& nodes)
{
    auto facts = look_where_possible(nodes);
    if (auto const full = std::ranges::find(facts.nodes, true, &Node::lacks_room); full != facts.nodes.end()) {
        throw runner::NoRoom(full->name + ": cannot be checked, for lack of memory in its container");
    }
    return facts;
}

Facts Lookout::look_where_possible(std::vector<std::string> const& nodes)
{
    auto facts = look_at_all(m_world.runner, nodes, look_until(), m_world.clock, m_world.stop);
    for (auto& node : facts.nodes) {
        make_sure(node);
        notice_crash_loop(node);
        m_booted[node.name] = node.life.booted;
        node.io_bytes = m_io_bytes[node.name];
    }
    return facts;
}

void Lookout::look_around(Facts& facts)
{
    recover::look_around(facts, m_world.runner, look_until(), m_world.stop);
    for (auto& node : facts.nodes) {
        // Kubernetes chooses the order of its pods itself.
        if (facts.nodes.size() > 1 && facts.serving().empty() && node.unreached.empty() &&
            node.places.platform != runner::Platform::kubernetes && !m_last_writes.contains(node.name)) {
            m_last_writes[node.name] = last_write_of(m_world.runner, node, m_world.clock, look_until(), m_world.stop);
        }
        if (m_last_writes.contains(node.name) && classify(facts, node).data == Data::clustered) {
            node.last_write = m_last_writes.at(node.name);
        }
    }
}

void Lookout::add_unlisted_queues(Facts& facts) const
{
    recover::add_unlisted_queues(facts, m_world.runner, look_until(), m_world.stop);
}

void Lookout::inquire(Facts& facts, Wait const& wait)
{
    std::map<std::string, std::future<std::optional<incident::Reach>>> answers;
    for (auto const& node : facts.nodes) {
        auto peers = peers_to_try(facts, node);
        if (node.unreached.empty() && node.process == runner::ProcessState::running &&
            (!peers.empty() || node.name == wait.node)) {
            answers[node.name] = std::async(std::launch::async, [&, peers = std::move(peers), deadline = look_until()] {
                return incident::try_peers(m_world.runner, node.name, peers, deadline, m_world.stop);
            });
        }
    }
    for (auto& [name, answer] : answers) {
        auto& node = facts.node(name);
        try {
            auto const reach = answer.get();
            node.is_unresponsive = !reach;
            node.blockages = reach.value_or(incident::Reach{}).blockages;
            m_io_bytes[name] = reach ? reach->bytes : m_io_bytes[name];
        } catch (base::Error const&) { // that says nothing of the node
        }
    }
}

void Lookout::run(Step const& step)
{
    try {
        constexpr std::size_t k_longest_output = 300;
        m_result = {.said = logs::first_words(run_step(step, m_world, m_world.stop), k_longest_output)};
    } catch (base::Error const& error) {
        m_result = {.has_failed = true, .said = error.what()};
        m_tried.add_failure(step);
        throw;
    }
}

void Lookout::add_census(Facts& facts, std::vector<std::string> const& nodes, CensusDepth depth) const
{
    facts.census.reset();
    facts.no_census.clear();
    try {
        if (!nodes.empty()) {
            facts.census = take_census(m_world.runner, nodes, depth, look_until(), m_world.stop);
        }
    } catch (base::Error const& error) {
        facts.no_census = error.what();
    }
}

Decision Lookout::decide(Facts& facts, std::function<Decision()> const& decision_of_facts, HealthCheck const& health)
{
    facts.settled = true;
    auto last_word = decision_of_facts();
    auto const objection = std::holds_alternative<Done>(last_word) && health ? health(facts) : std::nullopt;
    facts.settled = false;
    if (!objection && decision_of_facts().index() == last_word.index()) { // time makes no difference
        m_stuck_since.reset();
        return last_word;
    }
    m_stuck_since = m_stuck_since.value_or(m_world.clock.now());
    facts.settled = m_world.clock.now() - *m_stuck_since >= k_time_to_settle;
    return objection ? wait_or_stuck(facts, *objection) : decision_of_facts();
}

void Lookout::notice_crash_loop(Node& node)
{
    if (!node.supervision) {
        return;
    }
    if (node.places.platform == runner::Platform::host) {
        m_runs[node.name] = node.supervision->run;
        if (node.process == runner::ProcessState::stopped) {
            m_watches.try_emplace(node.name, node.supervision->run);
        }
    }
    if (node.serves) {
        m_watches.erase(node.name);
    } else {
        node.crash_loop = m_watches[node.name].has_crashed(*node.supervision);
    }
}

void Lookout::ended(Step const& step)
{
    m_tried.add(step, m_booted[step.node], std::exchange(m_result, {}));
    m_gone.erase(step.node);
    m_io_bytes.clear();
    auto const run = m_runs.find(step.node);
    m_watches[step.node] = run == m_runs.end() ? runner::CrashWatch() : runner::CrashWatch(run->second);
}

base::TimePoint look_until(procedure::World const& world)
{
    auto const now = world.clock.now();
    return std::max(now + k_least_look_time, std::min(now + k_look_time, world.deadline));
}

void Lookout::make_sure(Node& node)
{
    auto const gone = [&] { return node.unreached.empty() && !node.is_active(); };
    if (!m_tried.started.contains(node.name) || m_gone.contains(node.name)) {
        return;
    }
    auto const failed = [&] { return node.life.state == Life::State::failed && !m_tried.outdated(node); };
    for (int looks = 1; gone() && looks < (failed() ? k_looks_at_failed : k_looks); ++looks) {
        m_world.clock.sleep_until(m_world.clock.now() + k_pause, m_world.stop);
        node = look_at(m_world.runner, node.name, look_until(), m_world.stop);
    }
    if (gone()) {
        m_gone.insert(node.name);
    }
}

} // namespace rmqha::recover
