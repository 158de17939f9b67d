#pragma once

#include "base/periodic.hpp"
#include "client/connector.hpp"

#include <atomic>
#include <list>
#include <mutex>
#include <string>

namespace rmqha::client {

/// Keeps connections that their users have closed for the next who dials the same node, which saves the handshake and
/// the login. Closing ends the channel, so the broker requeues and cancels as it would for the connection. Nobody sends
/// the heartbeats of an idle connection, so it is really closed after a few seconds. Thread-safe.
class ConnectionCache {
public:
    /// A connection stays idle for at most twice `idle_time`.
    explicit ConnectionCache(base::Duration idle_time = std::chrono::seconds(1));
    ConnectionCache(ConnectionCache const&) = delete;
    ConnectionCache& operator=(ConnectionCache const&) = delete;
    ~ConnectionCache();

    /// `login` tells the users and vhosts of different dials apart. The cache must outlive the dial and its channels.
    Dial reusing(Dial dial, std::string login);

    /// Whether a connection was refused at a limit of the node, the vhost or the user.
    bool has_met_limit() const noexcept { return m_has_met_limit; }

private:
    class Lease;
    struct Idle {
        std::string key;
        Attempt attempt;
        base::TimePoint since{};
    };

    std::optional<Attempt> take(std::string const& key);
    void keep(Idle idle);
    void close_idle_since(base::TimePoint time);

    base::Stop const m_never;
    std::atomic<bool> m_has_met_limit = false;
    std::mutex m_mutex;
    std::list<Idle> m_idle; ///< the newest first
    std::optional<base::Periodic> m_closing;
};

} // namespace rmqha::client
