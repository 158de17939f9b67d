#pragma once

#include "recover/decision.hpp"

// Queues that a step deletes are declared again, empty, so that publishers keep their routes. All of it is pure.
namespace rmqha::recover {

/// Declares the queues on `node`, with their bindings. One that is still only on the node `gone` is deleted first: so
/// it is without a route for a moment, and not from the removal of that node until a later step.
std::vector<Command> declare_commands(std::vector<ReplicaGroup> const& queues, std::string const& node,
                                      std::string const& gone = {});

/// For Facts::undeclared. Nothing: there are none, or it has not helped.
std::optional<Step> declare_step(Facts const& facts, Tried const& tried);

} // namespace rmqha::recover
