#pragma once

#include "flow/history.hpp"
#include "flow/thresholds.hpp"
#include "health/collect.hpp"

#include <functional>
#include <memory>

namespace rmqha::health {

/// How a snapshot checks whether messages flow.
struct FlowOptions {
    config::Thresholds thresholds;
    bool remembers = false;       ///< later snapshots, or later runs, get the history of this one
    flow::History history{};      ///< of earlier runs
    base::milliseconds observe{}; ///< for take_snapshot(): a first snapshot is taken this long before
    std::function<bool(management::Queue const&)> focus{}; ///< see flow::Request
    bool with_publishers = false;
    bool samples_more = false; ///< of the queues with a backlog: for commands that do not run every minute
};

/// What the check of flow needs of the answers, which assemble() uses up.
struct FlowAnswers {
    explicit FlowAnswers(Answers const& answers);

    Answers nodes; ///< only who answered
    bool has_hanging_node = false;
    management::Answer<management::ClientTotals> totals;
    management::Answer<std::vector<management::Policy>> policies;
};

/// Examines the queues and links of one snapshot after the other, and keeps their history. Not thread-safe.
class FlowObserver {
public:
    /// Throws Error(config) for a pattern that is no regular expression.
    explicit FlowObserver(FlowOptions options);

    /// Ends by the deadline of `collecting`. Throws Interrupted.
    std::shared_ptr<flow::Report const> examine(Snapshot const& snapshot, FlowAnswers const& answers,
                                                CollectOptions const& collecting, http::Transport& transport,
                                                base::Stop const& stop);

private:
    FlowOptions m_options;
    flow::Thresholds m_thresholds;
};

} // namespace rmqha::health
