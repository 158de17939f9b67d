#pragma once

#include "setup/setup.hpp"
#include "topology/topology.hpp"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace rmqha::setup {

// The objects of a set-up in the terms of the message model, and back. All of it is pure.

topology::Queue queue_of(Object const& object);
topology::Exchange exchange_of(Object const& object);
topology::Binding binding_of(Object const& object);
/// Of a queue or an exchange.
topology::Object name_of(Identity const& id);

Object object_of(topology::Queue const& queue, std::string const& vhost);
Object object_of(topology::Binding const& binding, std::string const& vhost);

/// Adds a queue, an exchange or a binding; other objects are ignored.
void add_to(topology::Topology& topology, Object const& object);

/// Removes queues, exchanges and bindings as the broker does: see topology::remove(). Other objects are ignored.
void remove_from(topology::Topology& topology, std::vector<Identity> const& ids);

/// These vhosts by name, with what belongs to clients and plugins.
std::map<std::string, topology::Topology> topologies_of(Desired const& state, std::set<std::string> const& vhosts,
                                                        std::string const& version);

/// The auto-delete exchanges that the broker deletes along with these objects.
std::set<Identity> auto_deleted(Desired const& state, std::set<Identity> const& deleted);

} // namespace rmqha::setup
