#pragma once

#include "base/fd.hpp"
#include "base/stop.hpp"
#include "client/connector.hpp"

#include <condition_variable>
#include <deque>
#include <exception>
#include <functional>
#include <mutex>
#include <thread>

namespace rmqha::client {

/// What came of one wish: a connected attempt, or why there is none.
struct Dialled {
    std::size_t number = 0;
    std::optional<Attempt> attempt;
    std::string why; ///< why this node
    std::optional<base::Error> error;
    std::exception_ptr bug; ///< neither: to be thrown on
};

/// Threads that connect, for one other thread that must not wait: it wishes, polls fd(), and takes. The methods are for
/// that thread alone. The threads are called off and joined when this goes away.
class Diallers {
public:
    /// Connects for the wish of that number, and says why to that node. May wait until its stop; throws base::Error,
    /// base::Interrupted.
    using Dialling = std::function<Attempt(std::size_t number, std::string& why)>;

    /// Calls `make` for each thread, before it starts.
    Diallers(std::function<Dialling(base::Stop&)> const& make, int threads);
    Diallers(Diallers const&) = delete;
    Diallers& operator=(Diallers const&) = delete;
    ~Diallers();

    /// Asks for one connection; `number` comes back with it.
    void wish(std::size_t number);
    /// Withdraws the wishes no thread has begun with; their numbers.
    std::vector<std::size_t> withdraw();
    /// What has come since; never waits.
    std::vector<Dialled> take();
    int fd() const noexcept { return m_event.get(); } ///< readable when there is something to take

private:
    void end();
    void run(Dialling const& dial);
    void hand_over(Dialled dialled);

    base::Fd m_event;
    base::Stop m_stop;
    std::mutex m_mutex;
    std::condition_variable m_changed;
    std::deque<std::size_t> m_wishes;
    std::vector<Dialled> m_dialled;
    bool m_over = false;
    std::vector<std::thread> m_threads;
};

} // namespace rmqha::client
