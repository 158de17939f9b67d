#pragma once

#include "recover/decision.hpp"

// A mirror that restarts, or replaces a lost one, is empty, and by default RabbitMQ 3 leaves it so. Both functions are
// pure, and go by Facts::census.
namespace rmqha::recover {

/// Adds the mirrors that policies ask for, synchronises the short queues, and waits for those that are synchronising.
std::optional<Decision> step_for_mirrors(Facts const& facts, Tried const& tried);

/// For a queue whose messages are still on one node only.
std::optional<Stuck> stuck_at_mirrors(Facts const& facts);

} // namespace rmqha::recover
