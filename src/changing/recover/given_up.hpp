#pragma once

#include "procedure/decision.hpp"
#include "recover/facts.hpp"

#include <string>
#include <vector>

// Nodes that were given up must never run with their old data: together they are still a majority of the old cluster.
// The survivors keep their names in a file in their own data directories. So the record is the same for every operator,
// can be read while the cluster is down, and ends with the data that it is about.
namespace rmqha::recover {

/// That file: names, with blanks between them. Pure.
std::string given_up_file(runner::Places const& places);

/// Writes it anew. Pure.
std::vector<procedure::Command> record_given_up(Node const& survivor, std::vector<std::string> const& names);

/// The nodes that a survivor has given up, and does not count as members again. Pure.
std::vector<std::string> given_up_nodes(Facts const& facts);

/// Whether a member that was given up has rejoined with the data that it had then. Mnesia lets it: so its database must
/// be younger than the record. False for a node that nobody has given up. Pure.
base::Told<bool> has_old_data(Facts const& facts, Node const& member);

/// The same facts without these nodes. Pure.
Facts without(Facts facts, std::vector<std::string> const& names);

} // namespace rmqha::recover
