#include "maintenance/bystanders.hpp"

#include <utility>

namespace rmqha::maintenance {

Bystanders::Bystanders(session::Session& session, std::function<bool(std::string const&)> confirm)
    : m_gate(session), m_mirrors(session), m_confirm(std::move(confirm))
{
}

bool Bystanders::may_disturb(safety::StopFacts const& facts, safety::StopQuestion const& step,
                             std::string const& action)
{
    m_facts = m_gate.complete(facts, {step});
    m_step = step;
    auto const news = m_gate.announce(safety::harms_of(m_facts, step));
    return news.empty() || m_confirm(safety::with_losses(action, news));
}

void Bystanders::record(safety::Disturbance disturbance)
{
    auto step = m_step;
    step.disturbance = disturbance;
    m_gate.record(m_facts, step);
}

} // namespace rmqha::maintenance
