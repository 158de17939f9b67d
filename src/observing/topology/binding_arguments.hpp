#pragma once

#include "amqp/message.hpp"
#include "topology/topology.hpp"

#include <optional>

namespace rmqha::topology {

/// The arguments of a binding as its client sent them. The management API shows them as JSON, in which a void value, a
/// decimal or a byte array looks like something else; but the binding's properties_key ends in a hash of the real ones.
/// This tries the types that each value can have had until the hash is the same. Nothing when none fits. Pure.
std::optional<amqp::Table> exact_arguments(Binding const& binding);

} // namespace rmqha::topology
