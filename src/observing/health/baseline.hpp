#pragma once

#include "health/findings.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

/// The warnings that an operator has accepted as normal for a cluster. Pure; baseline_file.hpp has its text.
namespace rmqha::health {

inline constexpr char const* k_baseline_unreadable = "BASELINE";

using QueueName = std::pair<std::string, std::string>; ///< vhost and name, as valid UTF-8
QueueName name_in_baseline(std::string const& vhost, std::string const& queue);

struct KnownQueue {
    std::set<std::string> codes{};
    std::optional<std::uint64_t> messages{};     ///< when it was written; it may hold as many
    std::optional<std::uint64_t> messages_max{}; ///< the operator's own limit, which replaces that
    std::optional<std::uint64_t> replicas{};     ///< it may not have fewer
    std::string reason{};                        ///< the operator's
    bool grows = false;                          ///< only for a comment in the file
};

/// The objects of one rule of `monitor audit`.
struct KnownRisk {
    std::optional<std::set<std::string>> objects{}; ///< nothing: all
    std::string reason{};
};

struct Baseline {
    std::map<QueueName, KnownQueue> queues{};
    std::set<QueueName> consumed{}; ///< durable queues that had consumers
    std::map<std::string, KnownRisk> audit{};
    std::string problem{}; ///< why its file could not be read; then it is empty

    bool expects_consumers(management::Queue const& queue) const;
};

/// Removes the warnings that the baseline of `rules` accepts, and returns their number. If it could not be read, an
/// UNKNOWN finding stands for all that it might have accepted.
std::size_t apply_baseline(std::vector<Finding>& findings, Snapshot const& snapshot, Rules const& rules);

/// Notes on entries that can hide trouble: queues that have become shorter, and consumed ones that do not exist.
std::vector<std::string> stale_entries(Baseline const& baseline, Snapshot const& snapshot,
                                       std::function<bool(QueueName const&)> const& is_in_scope);

struct BaselineUpdate {
    Baseline baseline;
    std::vector<std::string> notes{}; ///< what it accepts, and what it does not
};

/// `old` with today's warnings and consumers. Entries of queues that are not in scope, or cannot be seen, stay as they
/// are, and so do the operator's own keys. `snapshot` must have its queues.
BaselineUpdate updated_baseline(Baseline const& old, std::vector<Finding> const& findings, Snapshot const& snapshot,
                                std::function<bool(QueueName const&)> const& is_in_scope);

} // namespace rmqha::health
