#pragma once

#include "drill/target.hpp"
#include "session/session.hpp"

#include <atomic>
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <vector>

namespace rmqha::drill {

/// A fault that is over.
struct FaultRecord {
    FaultKind kind{};
    std::string node;
    std::chrono::system_clock::time_point at;
    base::Duration whole_after{}; ///< from its beginning until the cluster was whole again
};

/// Breaks nodes of the cluster in turn with other things, one at a time, and mends them, on a thread of its own.
class RandomFaults {
public:
    struct Options {
        std::vector<FaultKind> kinds; ///< none: nothing is broken
        base::milliseconds every{};   ///< from a cluster that is whole to the next fault
        base::milliseconds hold{};    ///< before it is mended; a pause at most k_longest_pause
        BystanderOptions bystanders{};
    };
    /// Throws Error when nodes of this cluster cannot be broken, or not without a loss to others.
    /// `session` must outlive it.
    RandomFaults(session::Session& session, Options options, std::unique_ptr<runner::Runner> runner);
    RandomFaults(RandomFaults const&) = delete;
    RandomFaults& operator=(RandomFaults const&) = delete;
    ~RandomFaults() { end(); }

    /// Breaks nothing more, and returns once the cluster is whole. Says so when that has to be waited for.
    void end();

    // After end():
    std::vector<FaultRecord> const& faults() const noexcept { return m_faults; }
    std::string const& problem() const noexcept { return m_problem; } ///< why there were no more; else empty
    safety::Harms losses() { return m_target ? m_target->bystanders().losses() : safety::Harms{}; } ///< of others

private:
    void run();
    void break_one();

    session::Session& m_session;
    Options const m_options;
    TargetOptions const m_targeting{.on = "random", .exec = {}, .exec_mend = {}, .bystanders = m_options.bystanders};
    std::optional<Target> m_target;
    std::mt19937 m_random{std::random_device{}()};
    base::Stop m_over;
    std::atomic<bool> m_broken{false}; ///< a node is, and will be mended
    std::vector<FaultRecord> m_faults;
    std::string m_problem;
    std::thread m_thread;
};

} // namespace rmqha::drill
