#pragma once

#include "base/stop.hpp"
#include "site/site.hpp"

#include <atomic>
#include <thread>

namespace rmqha::site {

/// A lock among all hosts: an exclusive queue, which the broker deletes with its connection. A thread keeps the
/// heartbeats.
class Lock {
public:
    /// Null if another process has it. Throws Error.
    static std::unique_ptr<Lock> try_acquire(Site& site, std::string const& vhost, std::string const& name);

    explicit Lock(std::unique_ptr<amqp::Channel> channel);
    Lock(Lock const&) = delete;
    Lock& operator=(Lock const&) = delete;
    ~Lock();

    /// False once the connection is known to be lost.
    bool is_held() const { return m_held; }

private:
    void keep_alive();

    base::Stop m_release;
    std::unique_ptr<amqp::Channel> m_channel;
    std::atomic<bool> m_held{true};
    std::thread m_thread;
};

class Pair;

/// Keeps other commands from changing the pair: locks these members of it. Throws Error(unavailable) if another command
/// is at work, or has changed the record since it was read.
std::vector<std::unique_ptr<Lock>> lock_changes(Pair& pair, std::vector<Site*> const& sites);

} // namespace rmqha::site
