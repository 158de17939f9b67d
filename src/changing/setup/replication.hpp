#pragma once

#include "setup/plan.hpp"
#include "topology/difference.hpp"

#include <functional>
#include <string>
#include <vector>

// Keeps a new durable queue from having a single replica, unless the user says so. All of it is pure.
namespace rmqha::setup {

struct QueueTypeOptions {
    std::string version{}; ///< of the broker; empty: the newest
    std::function<bool(Identity const&)> is_new;
};

/// Makes quorum queues of the new durable queues without a type, as `queue declare` does. Exempt are those whose vhost
/// has a default type in `wanted`, or a replicated one in `actual`, and those that a policy mirrors. Returns a note for
/// each queue that stays classic because a quorum queue could not have its arguments or policy.
std::vector<std::string> default_to_quorum(Desired& wanted, Desired const& actual, QueueTypeOptions const& options);

/// The durable classic queues that `plan` creates on a broker without mirroring, though `policies` would mirror them.
/// Their key is "replication".
std::vector<topology::Difference> lost_replication(Plan const& plan, std::vector<policy::Policy> const& policies,
                                                   std::string const& version);

} // namespace rmqha::setup
