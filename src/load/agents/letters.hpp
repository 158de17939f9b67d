#pragma once

#include "base/advice.hpp"
#include "bench/part.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace rmqha::agents {

// What a run and its agents write to each other.

/// An agent that has taken an invitation. Also what an invitation is: then of the run.
struct Presence {
    std::string version; ///< of rmqha: another one speaks otherwise, this aside
    std::string name;    ///< "host (pid 123)"
    std::string clock;   ///< the queue that its clock is asked by
};

/// What an agent is to take part in. Its times, and all that follow, are by the run's clock.
struct Task {
    bench::Load load;
    std::vector<std::size_t> parts; ///< its own, of load.threads
    base::Duration clock_ahead{};   ///< of the run's
};

/// How one part is.
struct Report {
    bench::Part::State state;
    std::vector<bench::Part::Finished> intervals; ///< since the last report
};

/// What ended an agent's part.
struct Complaint {
    int code = 0; ///< base::ExitCode
    std::string message;
    base::Advice hint;
};

/// For the above, bench::Times, bench::Part::Findings and std::vector<bench::Claim>.
template <typename T>
std::string pack(T const& value);
/// Throws Error(protocol) for what is no such thing.
template <typename T>
T unpack(std::string const& text);

} // namespace rmqha::agents
