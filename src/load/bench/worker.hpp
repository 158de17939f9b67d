#pragma once

#include "base/stop.hpp"
#include "bench/loop.hpp"
#include "bench/part.hpp"

#include <atomic>
#include <deque>
#include <exception>
#include <memory>
#include <mutex>
#include <thread>
#include <vector>

namespace rmqha::bench {

/// A part of a load on a thread of its own: its producers and consumers on one loop.
class Worker final : public Part {
public:
    struct World {
        Dialling& dialling;
        base::Clock const& clock;
        std::function<void(std::string const&)> note; ///< called on the worker's thread
    };
    /// Connects at once. `load` and what `world` refers to must outlive it.
    Worker(Load const& load, std::size_t index, World world);
    ~Worker() override;

    State state() override; ///< a few milliseconds old at most
    void publish(Times const& times) override;
    void collect_claims(std::vector<Claim>& claims) override;
    void expect(std::shared_ptr<std::vector<Claim> const> claims) override;
    std::vector<Finished> take_intervals() override;
    Findings finish() override;

private:
    void add_producers();
    void add_consumers();
    void run();
    void serve(Loop& loop);
    void start();
    /// Has the thread do something between two turns, and returns once that is done, or the thread has failed.
    void ask(std::function<void()> wish);
    void end_intervals(base::TimePoint now);
    bool settled(Loop const& loop) const;
    void tell(Loop const& loop);
    Findings findings() const;

    Load const& m_load;
    std::size_t const m_index;
    World const m_world;
    base::Stop m_abort; ///< ends it at once

    // The thread's, until finish().
    Measures m_measures;
    std::vector<std::unique_ptr<Producer>> m_producers;
    std::vector<std::unique_ptr<Arrivals>> m_arrivals;
    std::vector<std::unique_ptr<Consumer>> m_consumers;
    std::vector<Client*> m_clients;
    std::optional<Times> m_times;
    bool m_ended = false; ///< publishing, by the time
    std::size_t m_interval = 0;
    Counts m_before; ///< of the intervals before the current one
    std::optional<base::TimePoint> m_settled;
    base::TimePoint m_told;  ///< when State was
    base::Duration m_busy{}; ///< of the loop, until the current interval
    base::Duration m_cpu{};  ///< of the thread, likewise
    std::uint64_t m_losses = 0;
    base::TimePoint m_done; ///< when it stopped waiting for messages

    std::shared_ptr<std::vector<Claim> const> m_claims;

    std::mutex m_mutex; ///< of what follows
    State m_state;
    std::vector<std::function<void()>> m_wishes; ///< for the thread to do between two turns
    std::vector<Finished> m_finished;
    std::exception_ptr m_error;

    std::atomic<bool> m_wished{false}; ///< m_wishes has some
    std::atomic<bool> m_over{false};
    std::thread m_thread;
};

} // namespace rmqha::bench
