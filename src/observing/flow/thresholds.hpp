#pragma once

#include "config/settings.hpp"
#include "policy/pattern.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::flow {

/// The thresholds in force for one queue, stream or exchange.
struct Limits {
    base::milliseconds stuck_after{};
    std::optional<base::milliseconds> message_age_max{};
    config::Levels backlog_max{};
    std::optional<bool> needs_consumers{}; ///< nothing: unless it is a delay queue
    std::optional<bool> may_drop{};        ///< nothing: judged by how it was declared
};

/// The thresholds of a context, with its patterns compiled.
class Thresholds {
public:
    /// Throws Error(config) for a pattern that is no regular expression.
    explicit Thresholds(config::Thresholds thresholds);

    /// Each key comes from the first matching entry that sets it, or else from the context.
    Limits of(std::string const& vhost, std::string const& name) const;

private:
    config::Thresholds m_thresholds;
    std::vector<policy::Pattern> m_patterns; ///< one for each of m_thresholds.queues
};

} // namespace rmqha::flow
