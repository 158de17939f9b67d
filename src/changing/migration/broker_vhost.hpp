#pragma once

#include "migration/mover.hpp"
#include "migration/plan.hpp"
#include "migration/queue_counter.hpp"
#include "migration/vhost_client.hpp"
#include "session/lock.hpp"
#include "session/workers.hpp"
#include "topology/waiting.hpp"

#include <atomic>
#include <string>

namespace rmqha::migration {

/// The vhost of a session. Declares and bindings go over AMQP, which keeps the types of arguments. The jobs of run()
/// may call it at the same time. All that concerns one queue goes to one node, and the queues are spread over the
/// nodes, as their leaders will then be.
class BrokerVhost final : public VhostClient {
public:
    BrokerVhost(session::Workers& workers, session::Session& session, Mover const& mover, Workload const& workload);

    std::optional<topology::Queue> find(std::string const& queue) override;
    void declare(std::string const& queue, topology::Arguments const& arguments) override;
    Usage usage(std::string const& queue) override;
    bool remove_unused(std::string const& queue, base::TimePoint since) override;
    std::vector<topology::Binding> bindings(std::string const& queue) override;
    void bind(std::vector<topology::Binding> const& bindings) override;
    void unbind(std::vector<topology::Binding> const& bindings) override;
    void set_policy(management::Policy const& policy) override;
    void remove_policy(std::string const& name) override;
    Pass move(std::string const& from, std::string const& to, Expect expect) override;
    base::Failures run(std::size_t count, base::Job const& job) override;
    base::TimePoint now() override;
    void pause(base::milliseconds time) override;

    /// Throws Error(denied) unless the user may read and write these queues and their spare queues, and bind them as
    /// they are bound. Changes nothing.
    void require_permissions(std::vector<std::string> const& queues);

    /// From now on each job of run() fails if this lock is lost.
    void keep_to(session::Lock* lock) { m_lock = lock; }
    /// For the next calls of run(). A move shows its progress only when it runs alone.
    void set_order(session::Workers::Order order) { m_order = order; }
    Pass move_to(BrokerVhost& target, Mover::Queues const& queues, Expect expect);

    void declare(Declarations const& declarations);
    QueueCounter& counter() noexcept { return m_counter; }
    /// The messages of other queues that will expire into these.
    std::vector<topology::Waiting> still_to_arrive(std::vector<std::string> const& queues);
    /// Waits a little for the consumers of those queues that have this type to leave, and to settle their messages.
    /// Throws Error(no) that names who does not.
    void wait_until_unused(std::vector<std::string> const& queues, std::string const& type);

private:
    enum class Method { bind, unbind };

    session::Session& session_for(std::string_view queue) const;
    void send(std::vector<topology::Binding> const& bindings, Method method);
    void await_listing(std::vector<topology::Binding> const& bindings);
    void declare_bindings(std::vector<topology::Binding> const& bindings);
    std::vector<topology::Binding> bindings_to(topology::Object const& destination);

    session::Workers& m_workers;
    std::vector<session::Session*> const m_sessions;
    session::Session& m_session; ///< the first, for what concerns no queue
    Mover const& m_mover;
    Workload const& m_workload;
    std::string const m_vhost;
    session::Workers::Order m_order = session::Workers::Order::any;
    session::Lock* m_lock = nullptr;
    std::atomic<bool> m_runs_alone = true;
    QueueCounter m_counter;
};

} // namespace rmqha::migration
