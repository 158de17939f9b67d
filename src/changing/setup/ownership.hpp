#pragma once

#include "setup/setup.hpp"

namespace rmqha::setup {

/// Whether a state lists every queue but the exclusive ones, as a cluster's own definitions do.
enum class Listing { partial, complete };

/// Moves what belongs to clients and plugins from `objects` to `unmanaged`: server-named queues, the queues of MQTT and
/// STOMP subscribers, what federation links and rmqha itself declare, and the bindings of all these.
void set_aside_unmanaged(Desired& state, Listing listing);

/// Moves the durable subscriptions of MQTT and STOMP clients back, which are worth restoring; but not those with
/// arguments in their bindings, which only their plugin can write.
void keep_subscriptions(Desired& state);

/// Null when the object is neither among `objects` nor `unmanaged`.
Object const* find_anywhere(Desired const& state, Identity const& id);

bool is_to_exclusive_queue(Identity const& binding, Desired const& state);

/// Whether a global parameter says which cluster this is. No file sets these; `setup set` sets its name and tags.
bool is_own_parameter(std::string const& name);

} // namespace rmqha::setup
