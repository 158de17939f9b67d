#pragma once

#include "cmd/cli/command.hpp"
#include "cmd/queue/migrate_page.hpp"

#include "migration/plan.hpp"
#include "session/lock.hpp"
#include "session/other_session.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace rmqha::cmd {

/// Where the quorum queues will be, and how far it goes.
struct MigrationWay {
    bool in_place = false;
    session::Elsewhere target;
    bool prepare = false;
    bool rollback = false;
    bool verify = false;
    bool resume = false;
    std::optional<std::string> save; ///< the dump file

    bool elsewhere() const { return !target.vhost.empty() || !target.context.empty(); }
};

struct PlannedMigration {
    migration::Plan const& plan;
    MigrationWay const& way;
    session::Session* target;              ///< null: in place
    std::vector<std::string> const& begun; ///< queues whose replacement in place was interrupted
    std::set<std::string> accepted;
    session::Lock* lock; ///< null in a dry run
};

/// Adds the plan of one vhost.
void add_plan(Context& context, MigrationReport& report, migration::Facts const& facts, migration::Plan plan);

/// Answers --plan.
base::ExitCode show_migration_plan(Context& context, MigrationReport const& report);

/// Migrates the queues of the plan after a question, those begun first, or shows the steps. Throws Error, before
/// anything is changed, when one is not ready.
ExitStatus run_migration(Context& context, PlannedMigration const& planned);

} // namespace rmqha::cmd
