#include "drill/bystander_guard.hpp"

#include "base/advice.hpp"
#include "base/poll.hpp"
#include "base/stop.hpp"
#include "base/units.hpp"
#include "health/named_node.hpp"
#include "output/console.hpp"
#include "safety/observation.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace rmqha::drill {
namespace {

/// What the user's own command does is not known: it is judged as a kill.
safety::Disturbance disturbance_of(FaultKind kind, BystanderOptions const& options)
{
    using safety::Disturbance;
    switch (kind) {
    case FaultKind::pause:
        return options.has_long_pause ? Disturbance::partition : Disturbance::pause;
    case FaultKind::stop_app:
    case FaultKind::restart:
        return Disturbance::stop;
    case FaultKind::partition:
        return Disturbance::partition;
    case FaultKind::close_connections:
        return Disturbance::close_connections;
    case FaultKind::memory_alarm:
        return Disturbance::alarm;
    case FaultKind::drain:
        return Disturbance::drain;
    case FaultKind::kill:
    case FaultKind::command:
        break;
    }
    return Disturbance::kill;
}

std::string fault_title(FaultKind kind, NodeGroup const& group)
{
    return fmt::format("{} of {}", to_string(kind), fmt::join(group, ", "));
}

} // namespace

BystanderGuard::BystanderGuard(session::Session& session, BystanderOptions options)
    : m_session(session), m_options(std::move(options)), m_gate(session, m_options.own)
{
}

/// With --exec, a name may be that of a container, and so of any node.
std::vector<safety::StopQuestion> BystanderGuard::steps_of(FaultKind kind, NodeGroup const& group) const
{
    safety::StopQuestion step{.nodes = {}, .disturbance = disturbance_of(kind, m_options)};
    try {
        for (auto const& name : group) {
            step.nodes.insert(health::named_node(m_facts.snapshot, name).label());
        }
        return {step};
    } catch (base::Error const&) {
        std::vector<safety::StopQuestion> steps;
        for (auto const& node : m_facts.snapshot.nodes) {
            step.nodes = {node.label()};
            steps.push_back(step);
        }
        return steps;
    }
}

safety::Harms BystanderGuard::obstacles(FaultKind kind, NodeGroup const& group) const
{
    return safety::unaccepted(safety::harms_of(m_facts, steps_of(kind, group)), m_options.accepted);
}

/// Messages that consumers are working on, and a list of queues that a busy node has not returned.
bool BystanderGuard::may_pass_soon(safety::Harms const& losses) const
{
    return !m_facts.snapshot.queues || std::ranges::all_of(losses, [&](safety::Objection const& harm) {
        auto const use = m_facts.uses.find({harm.vhost, harm.queue});
        return use != m_facts.uses.end() && !use->second.consumers.known().empty();
    });
}

void BystanderGuard::note_once(std::string const& subject, std::string const& text)
{
    if (m_noted.insert(subject).second) {
        m_session.console.note(text);
    }
}

std::vector<NodeGroup> BystanderGuard::harmless(FaultKind kind, std::vector<NodeGroup> const& candidates)
{
    constexpr auto k_quiet_moment = std::chrono::seconds(5);
    auto& clock = m_session.clock;
    std::vector<std::pair<NodeGroup, safety::Harms>> costs;
    auto const cheapest = [&] {
        return std::ranges::min_element(costs, {}, [](auto& one) { return one.second.size(); });
    };
    base::poll_until({clock, m_session.stop, clock.now() + k_quiet_moment, std::chrono::seconds(1)}, [&] {
        m_facts = safety::collect_stop_facts(m_session);
        std::vector<safety::StopQuestion> steps;
        for (auto const& group : candidates) {
            std::ranges::move(steps_of(kind, group), std::back_inserter(steps));
        }
        m_facts = m_gate.complete(std::move(m_facts), steps);
        costs.clear();
        for (auto const& group : candidates) {
            costs.emplace_back(group, obstacles(kind, group));
        }
        return cheapest()->second.empty() ||
               std::ranges::none_of(costs, [&](auto const& one) { return may_pass_soon(one.second); });
    });
    if (auto const& [group, losses] = *cheapest(); !losses.empty()) {
        m_gate.announce(losses);
        auto const& remedy = losses.front().remedy;
        throw base::Error(base::ExitCode::no,
                          fmt::format("{} can lose {}{}", fault_title(kind, group), safety::losses_text(losses),
                                      candidates.size() > 1 ? "; no other node is free of such losses" : ""),
                          base::advice("No {}fault was injected. {}To go ahead anyway, add {}.",
                                       m_has_begun ? "further " : "",
                                       remedy.empty() ? "" : base::advice("To avoid the loss: {}. ", remedy),
                                       safety::accept_option(losses)));
    }
    std::vector<NodeGroup> groups;
    for (auto const& [group, losses] : costs) {
        if (losses.empty()) {
            groups.push_back(group);
        } else {
            note_once(
                "sparing " + fault_title(kind, group),
                fmt::format("leaving out {}: it can lose {}", fault_title(kind, group), safety::losses_text(losses)));
        }
    }
    return groups;
}

void BystanderGuard::announce(FaultKind kind, NodeGroup const& group)
{
    auto harms = safety::harms_of(m_facts, steps_of(kind, group));
    m_gate.announce(harms);
    std::erase_if(harms, std::not_fn(safety::is_outage));
    if (!harms.empty()) {
        note_once("outage " + fault_title(kind, group),
                  fmt::format("{} makes {}{} unavailable meanwhile", fault_title(kind, group), harms.front().object,
                              harms.size() > 1 ? " and " + base::counted(harms.size() - 1, "other queue") : ""));
    }
}

void BystanderGuard::admit(FaultKind kind, NodeGroup const& group)
{
    harmless(kind, {group});
    announce(kind, group);
    for (auto const& step : steps_of(kind, group)) {
        m_gate.record(m_facts, step);
    }
    m_replicas = safety::replicas_of(m_facts.snapshot);
    m_may_restart = disturbance_of(kind, m_options) == safety::Disturbance::partition;
    m_has_begun = true;
}

/// A cluster that needs this cannot be asked, so it goes by how the cluster was before the fault.
void BystanderGuard::admit_restart()
{
    if (m_may_restart) {
        return;
    }
    safety::StopQuestion const step{.nodes = {}, .disturbance = safety::Disturbance::partition};
    auto const harms = safety::harms_of(m_facts, step);
    if (auto const losses = safety::unaccepted(harms, m_options.accepted); !losses.empty()) {
        throw base::Error(
            base::ExitCode::unavailable,
            "the cluster did not recover by itself, and restarting its nodes can lose " + safety::losses_text(losses),
            "No node was restarted for that. Repair it with: " + base::command("rmqha failover recover --cluster"));
    }
    m_gate.announce(harms);
    m_gate.record(m_facts, step);
    m_may_restart = true;
}

void BystanderGuard::restore()
{
    base::Stop const never;
    safety::restore_replicas(m_session, std::exchange(m_replicas, {}), {.stop = &never});
}

} // namespace rmqha::drill
