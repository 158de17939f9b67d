#pragma once

#include "runner/runner.hpp"
#include "session/management.hpp"
#include "session/session.hpp"
#include "workload/queues.hpp"

#include "management/types.hpp"

#include <functional>
#include <string>

namespace rmqha::workload {

/// The second copy of a queue that has one: first found a node, then added and watched until it has all there is. How
/// far it is shows on the console.
class NewReplica {
public:
    struct Order {
        QueueType type = QueueType::quorum;
        std::string queue;
        base::TimePoint deadline;
    };

    /// For a quorum queue with one member, or a classic queue that is to be mirrored. Throws base::Error when there is
    /// no other node, the broker does not tell what is to be known, or a policy mirrors the classic queue already.
    /// `session` and `runner` must outlive it.
    NewReplica(session::Session& session, runner::Runner& runner, Order const& order);

    std::string const& leader() const noexcept { return m_queue.leader; }
    std::string const& node() const noexcept { return m_node; }

    /// Throws what would keep a member from being added, for what takes long to prepare. That may take seconds:
    /// RabbitMQ up to 3.12 adds members with its own tools only.
    void rehearse();
    /// Adds it; how long it took to have every message that was there. Throws base::Error when it never will.
    base::Duration catch_up();

private:
    /// What shows how far a new member is.
    enum class Sign {
        log,     ///< the broker tells (RabbitMQ 3.13.7 and later)
        confirm, ///< it takes part in every decision at once: nothing is confirmed before it has caught up (up to 3.12)
        mirrors, ///< the broker lists those that are synchronised
    };
    Sign sign_of_member();
    management::Queue look();
    void add_member(session::Management& api);
    base::Duration watch_mirror();
    base::Duration watch_log();
    base::Duration watch_confirms();
    void check(std::function<std::string()> const& remaining = {});

    session::Session& m_session;
    runner::Runner& m_runner;
    session::Management m_api;
    management::Queue m_queue;
    Sign m_sign = Sign::mirrors;
    std::string m_node;
    base::TimePoint m_begin;
    base::TimePoint m_checked;
};

} // namespace rmqha::workload
