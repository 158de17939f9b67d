#pragma once

#include "flow/collect.hpp"
#include "usage/facts.hpp"

namespace rmqha::usage {

/// Asks the management API; for the memory by category only of `nodes`, or of all if that is empty. It never asks for
/// the owners of binaries, nor for a list of more than 20,000 objects: a node builds both in the memory that it may be
/// short of. What is not answered is a gap. Throws what `ask` throws.
Facts collect(flow::Ask const& ask, std::set<std::string> const& nodes = {});

/// Who opens most of the new connections. One that lives for milliseconds is in no statistics, so this lists the open
/// ones again and again, for up to two seconds. Nothing without clear evidence, or if the open `connections` are too
/// many to list.
std::optional<Client> find_churn(flow::Ask const& ask, base::Told<std::uint64_t> connections);

} // namespace rmqha::usage
