#include "maintenance/step_costs.hpp"

#include "health/snapshots.hpp"
#include "safety/observation.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {

StepCosts::StepCosts(session::Session& session, UncheckedQueues unchecked)
    : m_session(session), m_unchecked(unchecked), m_gate(session)
{
}

std::string StepCosts::of(procedure::Step const& step)
{
    constexpr auto k_timeout = std::chrono::seconds(5);
    auto const nodes = procedure::nodes_stopped_by(step);
    if (nodes.empty()) {
        return {};
    }
    auto harms = safety::deletions_by(m_session, {.nodes = nodes}, {.timeout = k_timeout});
    std::erase_if(harms, [&](auto const& harm) { return step.dead_queues.contains({harm.vhost, harm.queue}); });
    m_gate.announce(harms);
    auto const losses = safety::losses_among(harms);
    if (std::ranges::any_of(losses, safety::is_unchecked)) {
        return m_unchecked == UncheckedQueues::are_a_loss ? safety::losses_text(losses) : "";
    }
    if (!m_replicas) {
        m_replicas = safety::replicas_of(health::Snapshots(m_session, {}).take(m_session.clock.now() + k_timeout));
    }
    return losses.empty() ? ""
                          : fmt::format("messages of {}{}", losses.front().object,
                                        losses.size() > 1 ? " and of other queues" : "");
}

void StepCosts::restore_replicas()
{
    safety::restore_replicas(m_session, m_replicas.value_or(safety::Replicas{}));
}

} // namespace rmqha::maintenance
