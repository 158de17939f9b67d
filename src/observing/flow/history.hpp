#pragma once

#include <nlohmann/json_fwd.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace rmqha::flow {

struct Facts;
struct StreamConsumer;

/// Since when a queue, a channel or a stream consumer has made no progress.
struct Progress {
    using Time = std::chrono::system_clock::time_point;

    Time first{}; ///< from when on every collection has seen it
    Time since{}; ///< the collection that last saw progress; `first` if none did
    Time seen{};  ///< the latest collection
    // The counters at `since`.
    std::uint64_t acknowledged = 0;
    std::uint64_t delivered = 0;
    std::uint64_t redelivered = 0;
    std::uint64_t held = 0; ///< unacknowledged messages, or the lag of a stream consumer

    Time::duration stalled_for() const { return seen - since; }

    bool operator==(Progress const&) const = default;
};

/// Messages that were dropped at a delivery limit.
struct Drops {
    std::map<std::string, std::uint64_t> counters{}; ///< by node, as last reported
    std::uint64_t count = 0;                         ///< in the current series; 0: there is none
    Progress::Time since{};                          ///< the collection before the series began
    Progress::Time last{};                           ///< the last one that saw it go on
    Progress::Time seen{};
    std::vector<std::pair<std::string, std::string>> suspects{}; ///< the queues that it can have been

    bool operator==(Drops const&) const = default;
};

/// What one collection leaves to the next, in memory or in the state file of `monitor check`.
struct History {
    std::map<std::string, Progress> progress{}; ///< by the keys below
    Drops drops{};

    /// Null when it is not followed.
    Progress const* find(std::string const& key) const;

    bool operator==(History const&) const = default;
};

std::string queue_progress_key(std::pair<std::string, std::string> const& queue);
/// The same queue, where redeliveries do not count as progress.
std::string loop_progress_key(std::pair<std::string, std::string> const& queue);
/// Its `delivered` is the count at `since`, and its `held` the count at `first`, when that last rose.
std::string logins_progress_key(std::string const& node);
std::string channel_progress_key(std::string const& channel);
std::string stream_progress_key(StreamConsumer const& consumer);

/// Messages dropped at a delivery limit since the collection that `before` ends with. Pure.
std::uint64_t new_drops(History const& before, Facts const& facts);

/// The history with one more collection. Pure.
History advanced(History const& before, Facts const& facts);

nlohmann::ordered_json history_json(History const& history);

/// Throws nlohmann's exceptions for anything that history_json() cannot have written.
History history_of(nlohmann::ordered_json const& stored);

} // namespace rmqha::flow
