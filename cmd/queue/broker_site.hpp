#pragma once

#include "migration/site.hpp"
#include "session/management.hpp"
#include "transfer/move.hpp"

#include <string>

namespace rmqha::amqp {
struct QueueSpec;
struct QueueState;
} // namespace rmqha::amqp

namespace rmqha::cmd {

/// The vhost in force of a context, changed over its management API; messages move over AMQP.
class BrokerSite final : public migration::Site {
public:
    /// `moves`: how messages are moved; its queues do not matter.
    explicit BrokerSite(session::Session& context, transfer::MoveOrder moves = {});

    std::optional<migration::FoundQueue> find(std::string const& queue) override;
    void declare(std::string const& queue, management::PolicyDefinition const& arguments) override;
    bool remove_unused(std::string const& queue) override;
    std::vector<migration::Binding> bindings(std::string const& queue) override;
    void bind(std::string const& queue, migration::Binding const& binding) override;
    void unbind(std::string const& queue, migration::Binding const& binding) override;
    std::string exchange(std::string const& name) override;
    void declare_exchange(std::string const& name, std::string const& definition) override;
    std::vector<migration::Binding> exchange_bindings(std::string const& name) override;
    void bind_exchange(std::string const& name, migration::Binding const& binding) override;
    void move(std::string const& from, std::string const& to) override;

    /// At this moment; the management API would report those of some seconds ago.
    std::uint32_t consumers(std::string const& queue);

private:
    std::string binding_path(std::string const& queue, std::string const& exchange) const;
    void write(management::Write const& wanted, std::string const& subject);
    amqp::QueueState declare_over_amqp(amqp::QueueSpec const& queue);

    session::Session& m_context;
    session::Management m_api;
    transfer::MoveOrder m_moves;
};

/// Moves all messages of order.from, and notes how many. Returns how many it holds afterwards: what has arrived since,
/// or is kept for a single active consumer. Throws Error when some cannot be moved, or are not found afterwards.
std::uint64_t move_all(session::Session& here, session::Session& there, transfer::MoveOrder const& order);

} // namespace rmqha::cmd
