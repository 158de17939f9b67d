#pragma once

#include "config/settings.hpp"
#include "health/collect.hpp"
#include "health/flow_observer.hpp"
#include "health/log_source.hpp"
#include "session/session.hpp"

#include <functional>
#include <map>
#include <memory>

namespace rmqha::health {

struct SnapshotOptions {
    base::milliseconds default_deadline = std::chrono::seconds(10); ///< when no --deadline says otherwise
    bool extends = false;                                           ///< by 1 ms for each queue, without a --deadline
    base::milliseconds kept_back{0};                                ///< of it, for what comes after
    bool cluster = true;                                            ///< see CollectOptions
    bool queues = true;                                             ///< ask for queues too
    bool traffic = true;                                            ///< and for connections and message counters
    bool replica_lag = false;                                       ///< and how far their members are
    bool operator_policies = false;                                 ///< ask for these too
    std::optional<ClientLimits> clients{};                          ///< see CollectOptions
    bool end_to_end = false;                                        ///< send a message through every node
    base::Stop const* stop = nullptr;                               ///< what ends it; null: the command's own
    std::function<bool(management::Queue const&)> stream_members{}; ///< see CollectOptions
    std::map<std::string, std::string> names{};                     ///< of nodes by "host:port", as known from before
    std::optional<FlowOptions> flow{};                              ///< check whether messages flow; needs `queues`
    std::optional<management::QueueKey> only_queue{}; ///< see CollectOptions
    std::optional<std::string> only_vhost{};          ///< likewise
    bool names_causes = false; ///< of a shortage of memory or descriptors; `flow` implies it
    bool certificates = false; ///< shake hands with the TLS listeners
    std::optional<LogSource> logs{}; ///< for take_snapshot(): read their last minutes
    Supervisors supervisors = Supervisors::none; ///< whom to ask for readiness and memory limits
    std::set<std::string> vhosts{};              ///< see narrow_status(); empty: all
};

/// Kept back from a command's deadline for judging and showing what came.
inline constexpr base::milliseconds k_last_words{200};

/// How remedies reach the cluster: by the --context given, and through rmqha when `cluster up` made it.
base::Reach reach_of(session::Session& session);

/// Whom to ask and how to get in; without a deadline.
CollectOptions collect_options(session::Session& session, SnapshotOptions const& options);

/// Asks the context's nodes everything, as often as wanted: over connections kept open, and with the names they had
/// when they told them, so that a node is called the same when nobody answers for it. Not thread-safe.
class Snapshots {
public:
    Snapshots(session::Session& session, SnapshotOptions const& options);

    /// One picture of all answers, by the deadline. Throws Interrupted, and Error(config) for unusable settings; nodes
    /// that do not answer are part of the picture.
    Snapshot take(base::TimePoint deadline);

private:
    void add_certificates(Snapshot& snapshot, Answers const& nodes);

    session::Session& m_session;
    base::Stop const& m_stop;
    CollectOptions m_collecting;
    std::unique_ptr<http::Transport> m_transport;
    std::map<std::string, std::string> m_names; ///< by address
    std::optional<FlowObserver> m_flow;
    std::optional<config::Levels> m_memory_max; ///< from which on its causes are asked for
    bool m_certificates;
    Supervisors m_supervisors;
    std::set<std::string> m_vhosts;
};

/// One picture, a little before the command's deadline. Throws as Snapshots does.
Snapshot take_snapshot(session::Session& session, SnapshotOptions const& options);

} // namespace rmqha::health
