#pragma once

#include "client/connector.hpp"
#include "health/snapshot.hpp"
#include "session/management.hpp"

#include <optional>

namespace rmqha::queues {

/// Counts the messages of queues of the session's vhost anew: the queue list is up to 5 s old.
class QueueCounter {
public:
    /// Connects when it first has to.
    explicit QueueCounter(session::Session& session);
    QueueCounter(QueueCounter const&) = delete;
    QueueCounter& operator=(QueueCounter const&) = delete;
    ~QueueCounter();

    /// Which counts are those of this moment.
    enum class Current { none, ready, all };

    /// Updates the queue's figures as far as the broker tells them. A quorum queue reports its unacknowledged messages
    /// only at its next tick: if its last one is out of date, that is waited for until `tick_deadline`.
    Current count(health::Queue& queue, base::TimePoint tick_deadline = {});

private:
    bool read_depth(management::Queue& queue);
    std::optional<amqp::QueueState> declare_passively(std::string const& name);

    session::Session& m_session;
    session::Management m_api;
    std::optional<client::Attempt> m_attempt;
    bool m_amqp_failed = false;
    bool m_api_failed = false;
};

} // namespace rmqha::queues
