#pragma once

#include "base/advice.hpp"
#include "session/management.hpp"
#include "session/session.hpp"
#include "workload/queue_type.hpp"

#include <memory>
#include <optional>
#include <string>

namespace rmqha::workload {
class MirrorPolicy;
}

namespace rmqha::drill {

struct QueueOptions {
    workload::QueueType type = workload::QueueType::quorum; ///< no stream
    bool transient = false;                                 ///< classic and mirrored: not durable
    std::optional<std::size_t> members{};                   ///< of a quorum queue; nothing: the broker's default
    std::optional<std::size_t> leader{};                    ///< index of the settings' node that should lead it
};

/// The queue a drill publishes to, with the policy that mirrors it where asked for: made, and removed at the end. Its
/// name begins with "rmqha.drill.".
class Queue {
public:
    /// Throws base::Error; Error(data) when the broker has no mirrored queues.
    Queue(session::Session& session, session::Management& api, QueueOptions const& options);
    Queue(Queue const&) = delete;
    Queue& operator=(Queue const&) = delete;
    ~Queue();

    std::string const& name() const noexcept { return m_name; }
    /// The node that leads it; empty when nobody says so within a second.
    std::string leader() const;
    /// Says, should it come to that, that the queue is still there, and how it is removed.
    base::Advice left_behind(std::string const& why = {}) const;

private:
    Queue(session::Session& session, session::Management& api, QueueOptions const& options, std::string name);
    void declare();

    session::Session& m_session;
    session::Management& m_api;
    QueueOptions const m_options;
    std::string const m_name;
    std::string const m_path;
    bool m_asked_for = false; ///< else there is none to remove
    std::unique_ptr<workload::MirrorPolicy> m_policy;
};

} // namespace rmqha::drill
