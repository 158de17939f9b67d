#pragma once

#include "base/clock.hpp"
#include "config/levels.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::config {

/// Statistics are up to 10 s old: a shorter time would call every consumer stuck.
inline constexpr base::milliseconds k_least_stuck_after = std::chrono::seconds(15);

/// One [[contexts.NAME.queues]]: thresholds for the queues, streams and exchanges whose names match.
struct QueueThresholds {
    std::string place; ///< "config.toml:12"
    std::string pattern;
    std::optional<std::string> vhost{}; ///< nothing: any
    std::optional<base::milliseconds> stuck_after{};
    std::optional<base::milliseconds> message_age_max{};
    std::optional<Levels> queue_backlog_max{};
    std::optional<bool> needs_consumers{};
    std::optional<bool> may_drop{};
};

/// What it sets, as "key=value".
std::vector<std::string> settings_of(QueueThresholds const& thresholds);

} // namespace rmqha::config
