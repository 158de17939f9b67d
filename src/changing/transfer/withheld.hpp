#pragma once

#include "transfer/queue_facts.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace rmqha::transfer {

/// What a number of withheld messages are, in words.
std::string withheld_text(std::uint64_t messages);

/// Counts the messages that a quorum queue keeps from its readers. Only its ticks show them.
class Withheld {
public:
    /// Before the queue is read. Those that it withheld at `since` are not to be missed; without that, the last tick
    /// will do. The session and the facts must outlive it.
    Withheld(session::Session& session, QueueFacts const& facts, std::optional<base::TimePoint> since);

    /// The last count before the queue was read.
    topology::QueueCount const& before() const noexcept { return m_before; }
    /// After it was read. May wait for the next tick.
    base::Told<std::uint64_t> count() const;
    /// As of a tick that is still to come.
    base::Told<std::uint64_t> count_again() const;

private:
    base::Told<std::uint64_t> after(topology::QueueCount const& last, base::TimePoint time) const;

    session::Session& m_session;
    QueueFacts const& m_facts;
    base::TimePoint m_since;
    bool m_needs_tick;
    topology::QueueCount m_before;
};

} // namespace rmqha::transfer
