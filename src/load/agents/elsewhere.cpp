#include "agents/elsewhere.hpp"

#include "base/stop.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace rmqha::agents {

Elsewhere::Elsewhere(Agent& agent, Place place, World world) : m_agent(agent), m_place(place), m_world(std::move(world))
{
}

void Elsewhere::take(Letter const& letter)
{
    if (letter.kind == "report") {
        auto report = unpack<Report>(letter.content);
        m_state = report.state;
        std::ranges::move(report.intervals, std::back_inserter(m_intervals));
    } else if (letter.kind == "claims") {
        m_claims = unpack<std::vector<bench::Claim>>(letter.content);
    } else if (letter.kind == "findings") {
        m_findings = unpack<Findings>(letter.content);
    }
}

bench::Part::State Elsewhere::state()
{
    m_world.attend();
    if (!m_agent.lost.empty()) { // nothing is to be waited for
        m_state.settled = m_state.settled.value_or(m_world.clock.now());
        m_state.missing = 0;
        m_state.lost = true;
    }
    m_state.failed = m_agent.complaint || (m_state.lost && !m_begun);
    return m_state;
}

void Elsewhere::publish(bench::Times const& times)
{
    m_begun = true;
    tell("publish", pack(times));
}

void Elsewhere::collect_claims(std::vector<bench::Claim>& claims)
{
    tell("claims");
    await(m_claims);
    for (auto i = m_place.number; m_claims && i < std::min(claims.size(), m_claims->size()); i += m_place.of) {
        claims[i] = std::move((*m_claims)[i]);
    }
}

void Elsewhere::expect(std::shared_ptr<std::vector<bench::Claim> const> claims)
{
    tell("expect", pack(*claims));
}

std::vector<bench::Part::Finished> Elsewhere::take_intervals()
{
    return std::exchange(m_intervals, {});
}

bench::Part::Findings Elsewhere::finish()
{
    tell("finish");
    await(m_findings);
    if (m_agent.complaint) {
        throw base::Error(*m_agent.complaint);
    }
    if (!m_agent.lost.empty() && !m_begun) {
        throw base::Error(base::ExitCode::unavailable, fmt::format("agent {}", m_agent.lost));
    }
    return m_findings.value_or(Findings{});
}

void Elsewhere::tell(std::string const& kind, std::string content)
{
    m_world.post.send(
        {.address = m_agent.address, .kind = kind, .content = std::move(content), .part = m_place.number});
}

template <typename T>
void Elsewhere::await(std::optional<T> const& answer)
{
    constexpr auto k_turn = std::chrono::milliseconds(5);
    constexpr auto k_patience = std::chrono::minutes(1);
    base::Stop const never;
    auto sent = m_world.clock.now();
    while (!answer && m_agent.lost.empty() && !m_agent.complaint) {
        auto const now = m_world.clock.now();
        sent = m_world.post.idle() ? now : sent;
        if (now - sent > k_patience) { // an alarm may last for as long as the messages of this run are there
            m_agent.lost = m_agent.presence.name + " cannot be reached: the cluster accepts no messages";
            return;
        }
        m_world.clock.sleep_until(now + k_turn, never);
        m_world.attend();
    }
}

} // namespace rmqha::agents
