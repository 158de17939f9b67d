#pragma once

#include "membership/holdings.hpp"
#include "recover/decision.hpp"

#include <string>
#include <vector>

namespace rmqha::membership {

/// What to do next to end a cluster: one node after the other leaves it, the last of `facts` first, and is stopped
/// without its data, its Erlang cookie and its settings of `cluster form`. So what is left is a cluster whenever it
/// ends early. `held` is what gets lost, in words. Pure.
procedure::Decision dissolve_step(recover::Facts const& facts, std::string const& held);

/// All of these steps; the last of them may be a Stuck. Pure.
std::vector<procedure::Decision> foreseen_dissolve(recover::Facts facts, std::string const& held);

} // namespace rmqha::membership
