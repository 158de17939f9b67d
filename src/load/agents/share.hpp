#pragma once

#include "agents/agent.hpp"
#include "agents/clocks.hpp"
#include "agents/letters.hpp"
#include "agents/post.hpp"
#include "bench/worker.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::agents {

/// The answer to an invitation. `clock`: the queue that this machine's is asked by.
Letter acceptance(std::string const& run, std::string const& clock);

/// An agent's share of one run.
class Share {
public:
    /// `run`: its address. Throws base::Error, Interrupted.
    Share(std::string run, AgentWorld const& world);

    /// Until the run is over. False when it was called off before there was anything to do.
    bool work();
    bench::Counts const& counts() const noexcept { return m_counts; }

private:
    struct Charge {
        std::size_t number = 0;
        std::unique_ptr<bench::Worker> worker; ///< null once it has finished
        std::optional<bench::Times> times;     ///< to be told to it
    };

    void tell(std::string const& kind, std::string content = {}, std::size_t part = 0);
    void turn();
    base::TimePoint next_turn() const;
    void obey(Letter const& letter);
    void obey(Letter const& letter, Charge& charge);
    void take_up(Task task);
    void report(Charge& charge);
    void miss_run(char const* how);

    std::string const m_run; ///< its address
    AgentWorld const& m_world;
    base::Clock& m_clock;
    Post m_post;
    ClockTeller m_teller;
    bench::Dialling m_dialling;
    Task m_task;
    std::vector<Charge> m_charges;
    bench::Counts m_counts;
    Pulse m_pulse;
    base::TimePoint m_reported;
    bool m_over = false;
};

} // namespace rmqha::agents
