#pragma once

#include "migration/plan.hpp"
#include "output/layout.hpp"

#include <atomic>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// Everything `queue migrate --plan` reports; text and JSON are made of the same value.
struct MigrationReport {
    std::string version{};                      ///< of the cluster where the quorum queues will be
    std::vector<migration::Plan> plans{};       ///< one for each vhost
    std::vector<std::string> policy_commands{}; ///< one for each policy to be set
    bool sets_policies = false;                 ///< the migration itself does it
    std::vector<std::string> unread_vhosts{};   ///< for which no plan could be made

    bool is_ready() const;
};

/// The totals, the decisions to take and their reasons, what clients notice, and the queues by verdict. Pure.
std::string migration_page(MigrationReport const& report, output::Layout layout);

/// The same as JSON text, schema_version 1. Pure.
std::string migration_json(MigrationReport const& report, bool indented);

/// What a run has done so far.
struct MigrationTotals {
    std::size_t queues = 0;                        ///< that it is to migrate
    bool counts_messages = false;                  ///< not in place, where a message is moved twice
    std::map<std::string, std::size_t> outcomes{}; ///< how many queues have had each
    std::atomic<std::uint64_t> moved = 0;          ///< by several threads
};

/// "in total: 55 queues (messages moved), 2 queues (some messages remain); 8,683 messages". Pure.
std::string totals_text(MigrationTotals const& totals);

} // namespace rmqha::cmd
