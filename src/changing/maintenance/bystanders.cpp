#include "maintenance/bystanders.hpp"

#include "safety/observation.hpp"

#include <utility>

namespace rmqha::maintenance {

Bystanders::Bystanders(session::Session& session, std::set<std::string> accepted)
    : m_session(session), m_gate(session), m_mirrors(session), m_accepted(std::move(accepted))
{
}

safety::Harms Bystanders::unaccepted_losses(safety::StopFacts const& facts, safety::StopQuestion const& step)
{
    m_step = step;
    auto const harms = safety::await_consumers(m_session, m_accepted, [&, is_first = true]() mutable {
        m_facts =
            m_gate.complete(std::exchange(is_first, false) ? facts : safety::collect_stop_facts(m_session), {step});
        return safety::harms_of(m_facts, step);
    });
    m_gate.announce(harms);
    return safety::unaccepted(harms, m_accepted);
}

void Bystanders::record(safety::Disturbance disturbance)
{
    auto step = m_step;
    step.disturbance = disturbance;
    m_gate.record(m_facts, step);
}

} // namespace rmqha::maintenance
