#pragma once

#include "setup/comparison.hpp"
#include "site/facts.hpp"

#include <functional>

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

/// Only the users and what they may do, which needs no more of either site than its definitions. Pure.
DefinitionPlan plan_access(DefinitionQuestion const& question);

/// The definitions of the active site whose change calls for a new plan. The inlets' bindings are among them: a queue
/// that was deleted and declared again has lost its own. Not sorted. Pure.
setup::Desired watched_part(SiteFacts const& active, Record record);

struct ChangeFilter {
    std::function<bool(setup::Change const&)> object;
    std::function<bool(policy::Change const&)> policy;
};

/// Takes these changes out of the plan, with those that depend on them, and returns their titles. Pure.
std::vector<std::string> leave_out(DefinitionPlan& plan, SiteFacts const& standby, ChangeFilter const& is_left_out);

/// The titles of the objects that differ, but for transient queues and their bindings, which come and go. Pure.
std::vector<std::string> lasting_differences(DefinitionPlan const& plan, DefinitionQuestion const& question);

/// Throws Error(partial) for what the broker has refused.
void apply_definitions(Site& standby, SiteFacts const& facts, DefinitionPlan const& plan);

} // namespace rmqha::site
