#pragma once

#include "setup/comparison.hpp"

#include <string>
#include <vector>

namespace rmqha::setup {

/// What the broker would not do.
struct Refusal {
    std::string object; ///< as title_of() has it
    std::string reason; ///< the broker's
};

/// Makes a cluster, which is as `state` says, as a comparison wants it. Goes on after what the broker refuses, and
/// tries that again as long as it may help; returns what is left. Throws Error(partial) when the broker does not answer
/// any more; running the same command again takes up the rest.
std::vector<Refusal> carry_out(session::Session& session, session::Management& api, SetupComparison const& compared,
                               ClusterState state, PlanOptions const& options);

} // namespace rmqha::setup
