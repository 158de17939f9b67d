#pragma once

#include "migration/plan.hpp"
#include "output/layout.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// Everything `queue migrate --plan` reports; text and JSON are made of the same value.
struct MigrationReport {
    std::string version; ///< of the cluster where the quorum queues will be
    migration::Plan const& plan;
    std::vector<std::string> policy_commands; ///< one for each policy to be set
    bool sets_policies = false;               ///< the migration itself does it
};

/// Verdicts, what has to be done before, and what clients notice. Pure.
std::string migration_page(MigrationReport const& report, output::Layout layout);

/// The same as JSON text, schema_version 1. Pure.
std::string migration_json(MigrationReport const& report, bool indented);

} // namespace rmqha::cmd
