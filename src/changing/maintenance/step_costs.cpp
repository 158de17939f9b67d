#include "maintenance/step_costs.hpp"

#include "health/snapshots.hpp"
#include "safety/observation.hpp"
#include "session/session.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace rmqha::maintenance {

StepCosts::StepCosts(session::Session& session, UncheckedQueues unchecked, std::set<std::string> accepted)
    : m_session(session), m_unchecked(unchecked), m_accepted(std::move(accepted)), m_gate(session)
{
}

std::string StepCosts::of(procedure::Step const& step)
{
    constexpr auto k_timeout = std::chrono::seconds(5);
    auto const nodes = procedure::nodes_stopped_by(step);
    m_losses.clear();
    if (nodes.empty()) {
        return {};
    }
    auto const harms = safety::await_consumers(m_session, m_accepted, [&] {
        auto found = safety::deletions_by(m_session, {.nodes = nodes}, {.timeout = k_timeout});
        std::erase_if(found, [&](auto const& harm) { return step.dead_queues.contains({harm.vhost, harm.queue}); });
        return found;
    });
    m_gate.announce(harms);
    auto const losses = safety::losses_among(harms);
    bool const is_unchecked = std::ranges::any_of(losses, safety::is_unchecked);
    if (is_unchecked && m_unchecked == UncheckedQueues::are_a_warning) {
        return {};
    }
    m_losses = losses;
    if (is_unchecked) {
        return safety::losses_text(losses);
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
