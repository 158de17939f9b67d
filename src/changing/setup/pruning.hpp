#pragma once

#include "setup/plan.hpp"

#include <set>
#include <vector>

namespace rmqha::setup {

/// The exchanges and queues that a binding or topic permission is deleted with.
std::vector<Identity> needs_of(Identity const& id);

/// What an object goes with on every version: its vhost, its user, the ends of a binding.
std::vector<Identity> owners_of(Identity const& id);

/// Whether it is an exchange or a queue with a name that only the broker can give.
bool is_of_broker(Identity const& id);

/// Adds what of `actual` the files leave out: to the changes as far as the options delete it, else to not_in_files.
/// What goes with something else, as a vhost's queues do, is not listed by itself. Exchanges and queues that the broker
/// names (amq.*) are left alone, and so are protected users and who is logged in, with their permissions.
void prune(Desired const& desired, Desired const& actual, PlanOptions const& options, Plan& plan);

/// The queues that come and go with their clients, by auto-delete or x-expires, with their bindings. One that is among
/// the `desired` is the operator's.
std::set<Identity> temporary_objects(Desired const& actual, Desired const& desired);

} // namespace rmqha::setup
