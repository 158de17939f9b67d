#pragma once

#include "drill/fault.hpp"
#include "drill/load.hpp"
#include "drill/trace.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::drill {

struct RoundOptions {
    LoadOptions load;
    bool late_consumers = false;                       ///< they begin only once the cluster is whole again
    base::milliseconds hold = std::chrono::seconds(5); ///< the fault lasts so long at least,
    /// and until every publisher has gone on, or is blocked by an alarm; at most so long. As long at most they have to
    /// go on once the cluster is whole.
    base::milliseconds patience = std::chrono::minutes(1);
    base::milliseconds idle = std::chrono::seconds(10); ///< without a message for so long, the queue is counted
    base::TimePoint deadline = base::k_never;           ///< a round is given up then, unless only counting is left
};

/// What one fault did.
struct RoundResult {
    FaultKind fault{};
    std::string node; ///< that was broken; of a zone all, with commas
    Phases phases;
    bool went_on = false; ///< all publishers, while the cluster was broken
    /// How long it took at most until another node led the queue: see election_time().
    std::optional<base::Duration> leader_moved;
    std::vector<Trace> publishers;
    std::vector<Outage> outages; ///< of each publisher
    std::vector<Consumed> consumers;
    Account account;
    std::string zone{}; ///< that was broken; empty: a single node was
};

/// Who is told how a round goes, and what a round asks. Only `before_fault` may throw.
struct RoundObserver {
    std::function<void(std::string const&)> note;
    std::function<void(std::string const&)> progress; ///< several times a second
    std::function<void(bool)> broken;                 ///< true right before the fault, false once it is mended
    std::function<std::string()> leader; ///< the queue's, empty when nobody says; null: not asked. May take a second
    std::function<void()> before_fault = [] {};
    /// Asked when messages are missing and the round's consumers have left. May take seconds.
    std::function<bench::QueueContents()> contents = [] { return bench::QueueContents{}; };
};

/// One fault under load: publishes until all publishers get through, breaks, waits, mends, lets all go on, stops
/// publishing, drains the queue and accounts for every message. The queue must be there. However it ends, the fault is
/// mended first, for which there is always time. Throws base::Error when it cannot begin, when the fault cannot be made
/// or mended; Error(timeout) when the deadline comes first; Interrupted.
RoundResult run_round(Fault& fault, Connect const& connect, RoundOptions const& options, RoundObserver const& observer,
                      base::Clock& clock, base::Stop const& stop);

} // namespace rmqha::drill
