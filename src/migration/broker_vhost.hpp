#pragma once

#include "migration/mover.hpp"
#include "migration/plan.hpp"
#include "migration/vhost_client.hpp"
#include "session/management.hpp"

#include <functional>
#include <string>

namespace rmqha::amqp {
class Channel;
}

namespace rmqha::migration {

/// What a queue holds, and who uses it.
struct Contents {
    std::uint64_t ready = 0;
    std::uint64_t held = 0; ///< delivered and not acknowledged, or dead letters that wait for their target
    std::uint32_t consumers = 0;
};

/// The vhost of a session. Declares and bindings go over AMQP, which keeps the types of arguments.
class BrokerVhost final : public VhostClient {
public:
    BrokerVhost(session::Session& session, Mover const& mover);

    std::optional<topology::Queue> find(std::string const& queue) override;
    void declare(std::string const& queue, topology::Arguments const& arguments) override;
    bool remove_unused(std::string const& queue) override;
    std::vector<topology::Binding> bindings(std::string const& queue) override;
    void bind(std::vector<topology::Binding> const& bindings) override;
    void unbind(std::vector<topology::Binding> const& bindings) override;
    void set_policy(management::Policy const& policy) override;
    void remove_policy(std::string const& name) override;
    Pass move(std::string const& from, std::string const& to) override;

    void declare(Declarations const& declarations);
    /// Of a classic queue at this moment; those of a quorum queue may be 5 s old. Throws Error(unavailable) when the
    /// queue does not say.
    Contents contents(std::string const& queue);
    /// Returns when contents() of these queues is no older than this call.
    void await_figures(std::vector<std::string> const& queues);
    /// Waits a little for consumers to leave and to settle their messages. Throws Error(no) that names who does not.
    void wait_until_unused(std::string const& queue);

private:
    enum class Method { bind, unbind };
    using Work = std::function<void(amqp::Channel&, base::TimePoint deadline)>;

    void over_amqp(std::string const& subject, Work const& work);
    void send(std::vector<topology::Binding> const& bindings, Method method);
    std::vector<topology::Binding> bindings_to(topology::Object const& destination);
    bool stays_unused(std::string const& queue, base::milliseconds time);
    bool gives_nothing(std::string const& queue);
    void pause(base::milliseconds time);

    session::Session& m_session;
    Mover const& m_mover;
    std::string m_vhost;
    session::Management m_api;
};

} // namespace rmqha::migration
