#pragma once

#include "base/told.hpp"
#include "procedure/procedure.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::membership {

/// What a node has besides what every new one has. It loses all of it when it joins a cluster.
struct Holdings {
    std::vector<std::string> queues;
    base::Told<std::uint64_t> messages; ///< in these and in exclusive ones; nothing when a queue did not report its own
    std::vector<std::string> users;
    std::vector<std::string> vhosts;
    std::size_t exchanges = 0;
    std::size_t policies = 0; ///< and parameters, as of shovels and federation
    bool has_delayed_exchange = false;

    bool operator==(Holdings const&) const = default;
};

/// "2 queues (orders, mail) with 12 messages, 1 user (ann)"; empty when there is nothing. Pure.
std::string to_text(Holdings const& holdings);

/// By the node's definitions, and what `rabbitmqctl eval` says of the user and the vhost that every new node has.
/// Without messages: definitions have none. Pure. Throws Error(data) when the definitions are not JSON.
Holdings holdings_of(std::string_view definitions, std::string_view defaults);

/// Asks the node, on which RabbitMQ must run. Throws Error when it does not answer, and Interrupted.
Holdings ask_for_holdings(procedure::World const& world, std::string const& node);

} // namespace rmqha::membership
