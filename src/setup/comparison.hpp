#pragma once

#include "setup/plan.hpp"
#include "setup/state.hpp"

#include "policy/plan.hpp"

namespace rmqha::setup {

/// Files against a cluster.
struct SetupComparison {
    Desired desired;
    Plan plan;             ///< with obstacles of policies too
    policy::Plan policies; ///< in the vhosts that the files cover
    std::size_t policies_not_in_files = 0;

    bool empty() const { return plan.changes.empty() && plan.lost.empty() && policies.empty(); }
};

/// What makes `actual` as it is wanted, as far as its version can; one without a version takes everything.
SetupComparison compare_setups(Desired wanted, ClusterState const& actual, PlanOptions options);

/// The same with what it does to queues, their messages and clients.
SetupComparison compare_with_cluster(session::Session& session, session::Management& api, Setup const& wanted,
                                     ClusterState const& actual, PlanOptions const& options);

} // namespace rmqha::setup
