#pragma once

#include "flow/behaviors.hpp"
#include "safety/observation.hpp"
#include "session/management.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::safety {

/// Reads the uses of queues, again and again, as far as some steps depend on them. All of it throws Error if the queues
/// cannot be listed. Not thread-safe.
class UseReader {
public:
    UseReader(session::Session& session, UseQuery query, std::vector<StopQuestion> const& steps);

    /// With their current mirrors, and without lengths.
    std::vector<management::Queue> list();
    /// `expected`: the queues of an earlier list.
    QueueUses read(std::vector<health::Queue> const& expected);

    std::string const& version() const { return m_version; }
    /// As of the first read(); empty unless a step can restart nodes.
    std::vector<topology::DelayedMessages> const& delayed() const { return m_delayed; }

private:
    using QueueKey = management::QueueKey;

    http::Result get(std::string const& path);
    std::vector<std::string> places() const;
    std::set<QueueKey> unanswered(std::vector<health::Queue> const& expected) const;
    void add_deleted(std::set<QueueKey> deleted);
    void read_lengths(std::string const& place);
    void read_consumers(std::string const& place);
    void read_statistics(std::string const& place, bool with_samples);
    void read_delivery_limits();
    void read_confirms();
    void read_delayed();
    void read_protocols();

    session::Session& m_session;
    UseQuery m_query;
    session::Management m_api;
    std::set<Disturbance> m_disturbances;
    base::TimePoint m_deadline;
    std::string m_version;
    std::optional<flow::Behaviors> m_behaviors;
    std::map<QueueKey, std::uint64_t> m_fewest; ///< the least length since the first look
    std::map<std::pair<QueueKey, std::string>, base::TimePoint> m_empty_since; ///< of quorum queues, with their leader
    std::vector<topology::DelayedMessages> m_delayed;
    std::optional<std::map<QueueKey, std::set<std::string>>> m_delayed_on; ///< see QueueUse

    // Of the current look
    std::map<QueueKey, management::Queue> m_queues;
    std::vector<QueueKey> m_published_to; ///< classic queues for which it matters whether that was with confirms
    std::vector<QueueKey> m_unexplained;  ///< classic queues that get, or may get, more than is counted as published
    QueueUses m_uses;
};

} // namespace rmqha::safety
