#pragma once

#include "setup/setup.hpp"

#include <vector>

namespace rmqha::setup {

// JSON cannot say that an argument of a binding is void, a decimal or a byte array. The binding's properties_key can:
// see topology::exact_arguments(). All of it is pure.

enum class ArgumentTypes {
    plain,   ///< importing its JSON makes the same binding
    special, ///< known, but only AMQP can carry them
    unknown, ///< its properties_key fits none of the types that were tried
};
/// Of a binding. One without a properties_key means what its JSON says.
ArgumentTypes argument_types(Object const& binding);

/// Whether a string among its arguments is what RabbitMQ's JSON makes of a void value, or of bytes that are not UTF-8.
bool has_placeholder(Identity const& binding);

/// Leaves a properties_key only where the JSON needs it. Returns the bindings whose types are unknown.
std::vector<Identity> drop_needless_keys(Desired& state);

} // namespace rmqha::setup
