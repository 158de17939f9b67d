#pragma once

#include "site/names.hpp"
#include "topology/model.hpp"

#include <vector>

// A tap repeats one of a queue's bindings for its link. All of this is pure.
namespace rmqha::site {

/// Those of a queue, which may have been deleted.
std::vector<topology::Binding const*> taps_of(topology::Model const& model, Slot slot, std::string const& queue);

/// Those whose binding has been deleted. They take messages that the broker would have returned, or have sent to an
/// alternate exchange.
std::vector<topology::Binding const*> stale_taps(topology::Model const& model, Slot slot, std::string const& queue);

/// Whether the queue and its link get the same messages.
bool is_tapped_exactly(topology::Model const& model, Slot slot, std::string const& queue);

/// Whether two bindings match the same messages, wherever they lead.
bool match_alike(topology::Binding const& one, topology::Binding const& other);

} // namespace rmqha::site
