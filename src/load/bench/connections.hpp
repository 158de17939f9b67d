#pragma once

#include "bench/connections_result.hpp"
#include "bench/loop.hpp"
#include "bench/openings.hpp"

#include <memory>
#include <vector>

namespace rmqha::bench {

/// Many connections that do nothing but be there: opened at a pace, held, closed and opened again in turn. Those that
/// are lost are opened again at once. All are served by the one thread that calls; a few more dial. Not thread-safe.
class Connections {
public:
    struct Options {
        std::size_t count = 1000;
        int parallel = 32; ///< dialled at once
        double rate = 0;   ///< dialled a second; 0: as fast as it goes
        double churn = 0;  ///< closed and opened again a second while held
    };
    /// Begins to open them. `settings` as for Dialling.
    Connections(Options const& options, config::Settings const& settings, client::Dial dial, base::Clock& clock);
    Connections(Connections const&) = delete;
    Connections& operator=(Connections const&) = delete;
    ~Connections();

    /// Serves them until then, or until the last was opened. Throws base::Error when not one can be had.
    void tend(base::TimePoint until);
    /// Whether each has been open or was given up. They are when as many in a row could not be opened as are dialled at
    /// once.
    bool tried_all() const noexcept { return m_untried == 0; }
    /// From now on they are held: connections take turns to be closed.
    void hold();

    ConnectionsResult result() const;

    /// Says goodbye on all of them at once; three seconds at most for nodes that are silent.
    void close() noexcept;

private:
    class Held;

    void note(Loop::Change const& change);
    void note_opened(Held& one);
    void note_missing(std::uint64_t missing);
    void give_up(Held& one, base::Error const& error);
    void settle(std::size_t count);
    base::TimePoint next_leave(std::size_t number) const;

    Options const m_options;
    base::Duration const m_patience; ///< with one that was closed to be opened again
    base::Clock& m_clock;
    base::Stop const m_never;
    base::TimePoint const m_begin;
    base::TimePoint m_held_since = base::k_never;
    Openings m_openings;
    Dialling m_dialling;
    std::vector<std::unique_ptr<Held>> m_held;
    std::size_t m_untried;
    int m_refused = 0; ///< in a row
    bool m_closing = false;
    base::TimePoint m_missing_since;
    ConnectionsResult m_result; ///< but for what result() fills in
    std::unique_ptr<Loop> m_loop;
};

} // namespace rmqha::bench
