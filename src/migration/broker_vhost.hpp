#pragma once

#include "migration/mover.hpp"
#include "migration/plan.hpp"
#include "migration/vhost_client.hpp"
#include "topology/waiting.hpp"

#include <string>

namespace rmqha::migration {

/// What a queue holds, and who uses it.
struct Contents {
    std::uint64_t ready = 0;
    std::uint64_t held = 0; ///< delivered and not acknowledged, or withheld: see topology::QueueCount
    std::uint64_t consumers = 0;
    bool is_empty = false; ///< for certain
};

/// The vhost of a session. Declares and bindings go over AMQP, which keeps the types of arguments.
class BrokerVhost final : public VhostClient {
public:
    BrokerVhost(session::Session& session, Mover const& mover);

    std::optional<topology::Queue> find(std::string const& queue) override;
    void declare(std::string const& queue, topology::Arguments const& arguments) override;
    bool remove_unused(std::string const& queue) override;
    bool is_idle(std::string const& queue) override;
    std::vector<topology::Binding> bindings(std::string const& queue) override;
    void bind(std::vector<topology::Binding> const& bindings) override;
    void unbind(std::vector<topology::Binding> const& bindings) override;
    void set_policy(management::Policy const& policy) override;
    void remove_policy(std::string const& name) override;
    Pass move(std::string const& from, std::string const& to) override;

    void declare(Declarations const& declarations);
    /// With `since` they are exact; without, those of a quorum queue may be 5 s old. Throws Error(unavailable) when the
    /// queue does not say.
    Contents contents(std::string const& queue, std::optional<base::TimePoint> since = {});
    /// The messages of other queues that will expire into these.
    std::vector<topology::Waiting> still_to_arrive(std::vector<std::string> const& queues);
    /// Waits a little for consumers to leave and to settle their messages. Throws Error(no) that names who does not.
    void wait_until_unused(std::string const& queue);

private:
    enum class Method { bind, unbind };

    void send(std::vector<topology::Binding> const& bindings, Method method);
    std::vector<topology::Binding> bindings_to(topology::Object const& destination);
    void pause(base::milliseconds time);

    session::Session& m_session;
    Mover const& m_mover;
    std::string m_vhost;
    session::Management m_api;
    session::Amqp m_amqp;
    topology::Counter m_counter;
};

} // namespace rmqha::migration
