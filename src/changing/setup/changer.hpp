#pragma once

#include "setup/comparison.hpp"
#include "setup/step_runner.hpp"

#include <vector>

namespace rmqha::setup {

/// Makes a cluster, which is as `state` says, as a comparison wants it. Goes on after what the broker refuses, and
/// tries that again as long as it may help. Then compares the cluster with the files once more, and returns all that is
/// not as planned. Throws Error(partial) when the broker does not answer any more; running the same command again takes
/// up the rest.
std::vector<Refusal> carry_out(session::Session& session, session::Management& api, SetupComparison const& compared,
                               ClusterState state, PlanOptions options);

} // namespace rmqha::setup
