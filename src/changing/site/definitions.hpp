#pragma once

#include "setup/comparison.hpp"
#include "site/facts.hpp"

namespace rmqha::site {

/// What makes the standby's definitions those of the active site.
struct DefinitionPlan {
    setup::SetupComparison compared{};
    setup::PlanOptions options{};
    std::vector<std::string> notes{};
};

struct DefinitionQuestion {
    SiteFacts const& active;
    SiteFacts const& standby;
    Record const& record;
    /// The record so far, whose vhosts and users are deleted if the active site no longer has them. Null: nothing is
    /// deleted or replaced.
    Record const* previous = nullptr;
};

bool takes_non_durable_queues(SiteFacts const& site);

/// Covers the record's vhosts with their users, exchanges, queues, bindings and policies, translated for the standby's
/// version. Left out are permissions that give access, shovels, federation upstreams and global parameters. Pure.
DefinitionPlan plan_definitions(DefinitionQuestion const& question);

/// The titles of the objects that differ, but for transient queues and their bindings, which come and go. Pure.
std::vector<std::string> lasting_differences(DefinitionPlan const& plan, DefinitionQuestion const& question);

/// Throws Error(partial) for what the broker has refused.
void apply_definitions(Site& standby, SiteFacts const& facts, DefinitionPlan const& plan);

} // namespace rmqha::site
