#pragma once

#include "policy/plan.hpp"
#include "setup/consequences.hpp"
#include "setup/ownership.hpp"
#include "setup/plan.hpp"
#include "setup/state.hpp"

namespace rmqha::setup {

/// Files against a cluster.
struct SetupComparison {
    Desired desired{};
    Plan plan{};             ///< with obstacles of policies too
    policy::Plan policies{}; ///< in the vhosts that the files cover
    std::size_t policies_not_in_files = 0;
    std::vector<policy::Policy> fixed_policies{}; ///< not in the files, and never pruned: see policy::set_aside_fixed()
    Consequences consequences{};
    std::vector<Object> resumed{};            ///< what an earlier replacement left missing: see resume()
    std::set<std::string> inspected_vhosts{}; ///< whose clients were looked at: see add_clients()
    bool is_partial = false;                  ///< of a diff: one side has what a tenant cannot read on the other

    bool empty() const { return plan.changes.empty() && plan.lost.empty() && policies.empty(); }
};

/// Those that have a federation upstream; where upstreams are hidden, those with a policy that names one.
std::set<std::string> federated_vhosts(ClusterState const& actual);

/// What makes `actual` as it is wanted, as far as its version can; one without a version takes everything.
SetupComparison compare_setups(Desired wanted, ClusterState const& actual, PlanOptions options);

/// What files want of a cluster: without what belongs to clients and plugins. Warns of what it leaves out, and of
/// queues whose type is in doubt.
Desired desired_of(session::Session& session, Setup const& files, ClusterState const& actual, Listing listing);

/// compare_setups() with what it does to queues, their messages and clients. Adds these clients to `actual`.
SetupComparison compare_with_cluster(session::Session& session, session::Management& api, Desired wanted,
                                     ClusterState& actual, PlanOptions const& options);

/// Adds differences that need --accept.
void add_objections(SetupComparison& compared, std::vector<topology::Difference> const& objections);

} // namespace rmqha::setup
