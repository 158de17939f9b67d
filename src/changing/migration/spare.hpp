#pragma once

#include "topology/difference.hpp"

#include <optional>
#include <string>
#include <vector>

namespace rmqha::migration {

/// Where the messages are while the queue is replaced: "orders.rmqha".
std::string spare_name(std::string const& queue);
/// The name of the queue that this is the spare queue of; nothing for any other queue.
std::optional<std::string> original_of(topology::Queue const& queue);
/// The policy that keeps other policies off the spare queue: "rmqha-spare-orders".
std::string shield_name(std::string const& queue);

/// A quorum queue that keeps the messages of a classic one. Only their own expiration can end them there, and then
/// they are dead-lettered as the classic queue would have done.
struct Spare {
    /// They include those of the classic queue and of its successor: once the classic queue is deleted, nothing else
    /// tells them. Brokers keep arguments that they do not know.
    topology::Arguments arguments{};
    std::optional<management::Policy> shield{};   ///< needed where a policy would limit the spare queue
    std::vector<topology::Difference> problems{}; ///< limits that would apply all the same, and that the queue has not
};

struct SpareOptions {
    topology::Arguments successor; ///< the arguments of the quorum queue
    bool may_set_policies = true;
};

/// Pure.
Spare spare_for(topology::Model const& model, topology::Queue const& queue, SpareOptions const& options);

/// What an existing spare queue has noted. Both throw Error(data) for a queue that `queue migrate` did not make.
topology::Arguments successor_arguments(topology::Queue const& spare);
topology::Arguments classic_arguments(topology::Queue const& spare);

/// The arguments of the classic queue that a quorum queue has replaced.
topology::Arguments former_arguments(topology::Queue const& quorum);
/// Adds a note to the arguments of a quorum queue where former_arguments() could not tell them otherwise.
void note_classic_arguments(topology::Queue const& classic, topology::Arguments& quorum);

} // namespace rmqha::migration
