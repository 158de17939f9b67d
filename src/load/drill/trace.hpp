#pragma once

#include "base/clock.hpp"
#include "messaging/publisher.hpp"

#include <optional>
#include <string>
#include <vector>

/// Clusters broken on purpose, under load: what it costs those who publish and consume, and whether anything was lost.
namespace rmqha::drill {

/// When a fault began, when mending it did, and when the cluster was whole again.
struct Phases {
    base::TimePoint broken;
    base::TimePoint mending;
    base::TimePoint whole;
};

/// Confirms were awaited and none came.
struct Silence {
    base::TimePoint began;
    base::TimePoint ended;
};

/// A connection was lost or made.
struct Change {
    base::TimePoint at;
    bool lost = false;
    std::string node; ///< its label
    std::string why;
};

/// Messages confirmed by then.
struct Sample {
    base::TimePoint at;
    std::uint64_t confirmed = 0;
};

/// What one publisher went through in a round.
struct Trace {
    std::string home; ///< label of the node it published over at first
    std::vector<Silence> silences;
    std::vector<Change> changes;
    std::vector<Sample> samples; ///< some ten a second
    messaging::Ledger ledger;
    std::string error; ///< what ended it early; empty: nothing did
};

/// What a fault was to one publisher.
struct Outage {
    /// From the fault until it knew that its connection was gone; nothing when it kept it until the mending.
    std::optional<base::Duration> detected;
    /// From the fault to the first confirm after that.
    std::optional<base::Duration> back;
    /// Longest silence while the cluster was broken. One that began before counts from the fault on; one that lasted
    /// into the mending counts whole.
    base::Duration downtime{};
    base::Duration mending{}; ///< longest silence that began while the cluster was mended
};
Outage outage_of(Trace const& trace, Phases const& phases);

/// What the broker itself needed to go on: the longest downtime of those who kept their connection. Nothing when all
/// lost theirs.
std::optional<base::Duration> broker_downtime(std::vector<Outage> const& outages);

/// How long the queue was without a leader, at most. Another one was `seen` that long after the fault, which can be
/// much later than the election. But nobody gets a confirm without a leader, so no publisher waited less.
base::Duration election_time(base::Duration seen, std::vector<Outage> const& outages);

/// The longest downtime of all; 0 without publishers.
base::Duration longest_downtime(std::vector<Outage> const& outages);

} // namespace rmqha::drill
