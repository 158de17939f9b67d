#pragma once

#include "membership/forget.hpp"
#include "membership/join.hpp"
#include "procedure/procedure.hpp"

#include <functional>

namespace rmqha::membership {

/// Makes `joiner` a member of the cluster of `peer`. A join that fails half-way is undone, so that the cluster keeps
/// its majority. Throws as procedure::run() does; Interrupted between two steps, never within.
procedure::Outcome join(std::string const& joiner, std::string const& peer, JoinWanted const& wanted,
                        procedure::World const& world);

/// Removes a node from its cluster, and what it has. `look` collects the facts anew. Throws as join() does.
procedure::Outcome forget(std::function<ForgetFacts()> const& look, ForgetWanted const& wanted, procedure::World world);

} // namespace rmqha::membership
