#pragma once

#include "bench/connections_result.hpp"
#include "client/connector.hpp"

#include <mutex>

namespace rmqha::bench {

/// Between two of so many a second.
base::Duration interval_of(double rate) noexcept;

/// Dials at a pace, and keeps account of what comes of it. Thread-safe.
class Openings {
public:
    /// `rate`: tries a second; 0: as fast as it goes.
    Openings(client::Dial dial, double rate, base::Clock& clock);

    /// As `dial` does; waiting for its turn takes nothing from the time until the deadline.
    client::Attempt dial(config::Node const& node, base::TimePoint deadline, base::Stop const& stop);

    /// Times from now on are of connections opened again.
    void begin_again();

    /// Puts down times and failures until now.
    void tell(ConnectionsResult& result) const;

private:
    base::TimePoint next_turn();

    client::Dial const m_dial;
    base::Duration const m_interval; ///< between two tries
    base::Clock& m_clock;
    mutable std::mutex m_mutex; ///< of what follows
    base::TimePoint m_next;
    bool m_again = false;
    Histogram m_first_times;
    Histogram m_later_times;
    Troubles m_failures;
};

} // namespace rmqha::bench
