#include "transfer/withheld.hpp"

#include "base/poll.hpp"
#include "base/units.hpp"
#include "release/features.hpp"

namespace rmqha::transfer {

std::string withheld_text(std::uint64_t messages)
{
    return base::counted(messages, "message") + " waiting for a delayed retry, a delivery time or a dead-letter queue";
}

Withheld::Withheld(session::Session& session, QueueFacts const& facts, std::optional<base::TimePoint> since)
    : m_session(session),
      m_facts(facts),
      m_since(since.value_or(session.clock.now())),
      m_needs_tick(since && facts.behavior && facts.queue.type == "quorum" &&
                   (facts.behavior->at_least_once || release::has(facts.version, release::Feature::delayed_retries)))
{
    if (facts.delays_retries) { // a later tick will also have those that are read and given back
        session.clock.sleep_until(m_since + topology::k_tick_time, session.stop);
    }
    m_before = last_count(session, facts);
}

base::Told<std::uint64_t> Withheld::count() const
{
    // The last tick may also be from before they became ready.
    bool const waits = !m_facts.delays_retries && (m_needs_tick || m_before.withheld > 0U);
    return waits ? after(m_before, m_since) : m_before.withheld;
}

base::Told<std::uint64_t> Withheld::count_again() const
{
    auto const now = m_session.clock.now();
    return after(last_count(m_session, m_facts), now);
}

/// Figures that differ from `last` are those of a new tick.
base::Told<std::uint64_t> Withheld::after(topology::QueueCount const& last, base::TimePoint time) const
{
    constexpr auto k_interval = std::chrono::milliseconds(250);
    auto const end = time + topology::k_tick_time;
    topology::QueueCount now;
    base::poll_until({m_session.clock, m_session.stop, end + k_interval, k_interval}, [&] {
        bool const has_ticked = m_session.clock.now() >= end;
        now = last_count(m_session, m_facts);
        return has_ticked || (now.withheld && last.withheld &&
                              (now.ready.number != last.ready.number || now.total.number != last.total.number));
    });
    return now.withheld ? now.withheld : last.withheld;
}

} // namespace rmqha::transfer
