#pragma once

#include "base/periodic.hpp"
#include "session/amqp.hpp"
#include "topology/behavior.hpp"

#include <mutex>
#include <optional>
#include <set>
#include <string>

namespace rmqha::transfer {

/// Keeps queues with x-expires alive while messages are published to them, which does not count as use. Declaring a
/// classic queue does: it is done twice a second, and once more at the end. Thread-safe.
class ExpiryGuard {
public:
    explicit ExpiryGuard(session::Session& session);
    ExpiryGuard(ExpiryGuard const&) = delete;
    ExpiryGuard& operator=(ExpiryGuard const&) = delete;
    ~ExpiryGuard();

    void keep(std::string const& queue);
    /// Ignores a queue that is not known to expire.
    void keep(std::string const& queue, std::optional<topology::QueueBehavior> const& behavior);

private:
    void renew();

    session::Session& m_session;
    std::mutex m_mutex; ///< for all that follows
    session::Amqp m_amqp;
    std::set<std::string> m_queues;
    std::optional<base::Periodic> m_renewing;
};

} // namespace rmqha::transfer
