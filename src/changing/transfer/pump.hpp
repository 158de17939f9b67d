#pragma once

#include "messaging/consumer.hpp"
#include "transfer/passage.hpp"

#include <functional>
#include <string>

namespace rmqha::transfer {

/// A cluster, and what ends the waits of its connector.
struct Side {
    client::Connector& connector;
    base::Stop& stop;
    base::Clock& clock = base::system_clock();
};

struct PumpOptions {
    messaging::ConsumeOptions source; ///< its prefetch and `passage.window` are the same, unless it is a copy
    messaging::PublishOptions target;
    PassageOptions passage;
};

/// Told while messages move, from two threads; each may be null. Must not throw.
struct PumpObserver {
    std::function<void(messaging::Ledger const&, std::size_t in_flight, std::string const& node)> progress;
    std::function<void(std::string const&)> note;
};

/// Moves messages from a queue to another, of the same or another cluster, over other nodes when one is lost. Each is
/// acknowledged at the source after the target has confirmed it: whatever ends this, none is lost, and at most a window
/// of them is in both.
class Pump {
public:
    Pump(Side source, Side target, PumpOptions options, PumpObserver observer);

    /// Returns when the source has nothing more, the count is reached, or the target refuses messages: see tally().
    /// Throws as Consumer::run and Publisher::run do. Once, as it uses up the target's stop.
    void run();

    Tally tally() const;
    std::uint64_t reconnects() const noexcept { return m_reconnects; }
    /// Messages that a lost connection to the source held, and that have not come back to the queue yet.
    std::uint64_t missing() const noexcept { return m_missing; }
    /// Whether a connection or the subscription was lost, so that messages may have come twice.
    bool had_outage() const noexcept { return m_reconnects > 0 || m_cancelled; }
    base::Duration elapsed() const noexcept { return m_elapsed; }
    /// See Passage::published().
    std::vector<std::uint64_t> const& published() const noexcept { return m_passage.published(); }

private:
    Side m_source;
    Side m_target;
    PumpOptions m_options;
    PumpObserver m_observer;
    Passage m_passage;
    std::uint64_t m_sent_again = 0;
    std::uint64_t m_reconnects = 0;
    std::uint64_t m_missing = 0;
    bool m_cancelled = false;
    base::Duration m_elapsed{};
};

} // namespace rmqha::transfer
