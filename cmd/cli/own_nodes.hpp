#pragma once

#include "maintenance/identity.hpp"

namespace rmqha::cmd {

class Context;

/// Makes sure that the runner leads to the context's own nodes, and not to those of another cluster with the same
/// names. To be called before anything is changed through it. Throws Error(no) if it does not, or if that cannot be
/// confirmed; only warns where the user has said how to reach the hosts, and the nodes report nothing to compare.
/// From then on the runner asks the user, and does not just refuse, where a container has no room for a tool.
void require_own_nodes(Context& context, runner::Runner& runner, maintenance::Proof proof = maintenance::Proof::some);

} // namespace rmqha::cmd
