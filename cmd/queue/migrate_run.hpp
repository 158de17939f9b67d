#pragma once

#include "cmd/queue/commands.hpp"
#include "migration/plan.hpp"
#include "session/other_session.hpp"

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

    bool elsewhere() const { return !target.vhost.empty() || !target.context.empty(); }
};

/// Queues that an interrupted migration in place has left with a spare queue.
std::vector<std::string> begun_queues(std::vector<migration::QueueFacts> const& queues, queues::Test const& meant);

/// Migrates the queues of the plan after a question, those `begun` first, or shows the steps. Throws Error, before
/// anything is changed, when one is not ready.
base::ExitCode carry_out(Context& context, migration::Plan const& plan, MigrationWay const& way,
                         std::vector<std::string> const& begun, std::set<std::string> const& accepted);

} // namespace rmqha::cmd
