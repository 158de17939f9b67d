#pragma once

#include "base/fd.hpp"
#include "bench/dialling.hpp"
#include "client/diallers.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <queue>
#include <string_view>
#include <vector>

namespace rmqha::bench {

/// Many connections on one thread: opens them, keeps them open, and lets each client write and read as soon as it can.
/// What connecting takes happens on a few threads of its own. Not thread-safe.
class Loop {
public:
    /// A connection was opened or lost.
    struct Change {
        std::size_t client; ///< its place among the clients
        config::Node const& node;
        std::string_view loss; ///< its reason; empty when opened
    };
    struct World {
        Dialling& dialling;
        base::Clock const& clock;
        base::Stop const& stop;
        std::function<void(Change const&)> changed; ///< on the loop's thread
    };
    /// The clients must outlive it.
    Loop(std::vector<Client*> const& clients, int diallers, World world);
    Loop(Loop const&) = delete;
    Loop& operator=(Loop const&) = delete;
    ~Loop();

    /// Serves what is ready, or waits for it until `until`; returns then, at the latest after a few milliseconds of
    /// work. Throws base::Error when a connection cannot be had that a client needs, Interrupted.
    void turn(base::TimePoint until);

    /// Clients want something else than before: the next turn() serves them all.
    void rouse();

    /// Takes clients off the list that wait for their first connection and that no thread has begun with: how many.
    std::size_t withdraw();
    /// Opens none any more, and calls off what is being opened.
    void end_dialling() noexcept { m_diallers.reset(); }

    std::size_t open() const noexcept { return m_open; }
    std::size_t unsent() const noexcept; ///< connections that hold bytes the peer has not taken
    std::uint64_t losses() const noexcept { return m_losses; }
    /// Time in which turn() did not wait.
    base::Duration busy() const noexcept { return m_busy; }
    void close() noexcept; ///< all connections, in good order; a few seconds at most

private:
    struct Line;
    struct Wake {
        base::TimePoint at;
        std::size_t line;
        bool operator>(Wake const& other) const noexcept { return at > other.at; }
    };

    void take_dialled();
    void serve(Line& line);
    void arrange(Line& line);
    void drop(Line& line, std::string const& reason);
    void dial(Line const& line);
    void wait(base::TimePoint until);
    void wake_due(base::TimePoint now);
    void make_ready(Line& line);

    World const m_world;
    base::Fd m_poll; ///< epoll
    std::vector<std::unique_ptr<Line>> m_lines;
    std::vector<Line*> m_ready;
    std::vector<Line*> m_serving;
    std::priority_queue<Wake, std::vector<Wake>, std::greater<>> m_wakes;
    std::size_t m_open = 0;
    std::uint64_t m_losses = 0;
    base::Duration m_busy{};
    base::TimePoint m_since; ///< when the last wait ended
    std::unique_ptr<client::Diallers> m_diallers;
};

} // namespace rmqha::bench
