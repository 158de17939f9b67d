#pragma once

#include "base/error.hpp"
#include "base/periodic.hpp"
#include "client/connector.hpp"
#include "session/session.hpp"

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

namespace rmqha::session {

struct LockOptions {
    std::string name;      ///< of its queue; see management::is_lock_queue()
    std::string command{}; ///< "queue move", for those who are refused
    std::string subject{}; ///< what it protects; messages begin with it
    std::string vhost{};   ///< empty: that of the session
    /// How long another holder is waited for. The broker takes a moment to free the lock of a process that was killed.
    base::milliseconds patience = std::chrono::seconds(3);
    bool needs_amqp = true; ///< else the command works over HTTP alone, and goes on if it cannot connect
};

/// Another process has the lock. The message names it.
class LockTaken : public base::Error {
public:
    using Error::Error;
};

/// A lock among all hosts: an exclusive queue, which the broker deletes with its connection. A thread keeps it, and
/// takes it again when the connection is lost. is_held() and require_held() are thread-safe.
class Lock {
public:
    /// Throws LockTaken, and Error when no node can be reached. The session must outlive it.
    Lock(Session& session, LockOptions options);
    Lock(Lock const&) = delete;
    Lock& operator=(Lock const&) = delete;
    ~Lock();

    /// Why there is no lock, such as a missing permission or a limit of queues; nothing if there is one.
    std::optional<base::Error> const& refusal() const noexcept { return m_refusal; }
    /// Ends it early, as if the broker had refused it for this reason.
    void give_up(base::Error const& reason);
    /// False from about a second after its loss.
    bool is_held() const noexcept { return m_is_held; }
    /// Before a step that two runs must not take at once. Throws Error(unavailable) if the lock is lost. Does nothing
    /// after a refusal.
    void require_held();

private:
    std::optional<base::Error> acquire(base::Stop& stop);
    void keep();
    void release();

    Session& m_session;
    LockOptions const m_options;
    std::string const m_holder;
    base::Stop m_release;
    std::mutex m_mutex; ///< for the next five
    std::optional<client::Connector> m_connector;
    std::unique_ptr<amqp::Channel> m_channel;
    std::string m_queue;
    base::TimePoint m_seen_at{}; ///< when it was last known to be held
    bool m_is_lost = false;      ///< another run may have been at work since
    std::atomic<bool> m_is_held = false;
    std::optional<base::Error> m_refusal;
    std::optional<base::Periodic> m_keeper;
};

} // namespace rmqha::session
