#pragma once

#include "cmd/cli/differences.hpp"
#include "cmd/cli/message_options.hpp"
#include "cmd/cli/options.hpp"

#include "dump/saving.hpp"
#include "queues/removal.hpp"
#include "transfer/match_counter.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::cmd {

struct RemoveOptions : queues::Removal {
    queues::Choice choice;
    std::optional<std::string> save;
    Where where;
    bool only_empty = false; ///< implies if_empty, and a queue that is not empty is no error
    bool only_unused = false;

    dump::SavedRemoval saving(Context& context) const
    {
        return {.removal = static_cast<queues::Removal const&>(*this),
                .file = save.value_or(""),
                .any_number = context.assumes_yes(),
                .accepted = context.accepted(),
                .where = where.conditions};
    }
};

/// What deleting does to the messages that come later.
struct RemovalConsequences {
    std::vector<topology::Difference> differences{};
    std::vector<topology::Difference> obstacles{}; ///< those that need --accept, and lack it
    std::string why_unknown{};                     ///< empty if the broker has reported them in time
    std::vector<queues::RemovalOutcome> spared{};  ///< by --if-empty or --if-unused
    /// Of --where, by queue; empty: no queue was read.
    std::map<std::string, transfer::MatchCount> matches{};
};

/// The queues with their messages and consumers.
std::string removal_table(std::vector<queues::Doomed> const& chosen, output::Layout layout);

/// What the user is asked to agree to, such as `delete these 3 queues with 12 messages`.
std::string removal_question(std::vector<queues::Doomed> const& chosen, RemovalConsequences const& consequences,
                             RemoveOptions const& options);

/// Leaves out the queues that --only-empty or --only-unused keep; --verbose names them.
void drop_unselected(Context& context, std::vector<queues::RemovalOutcome>& outcomes, RemoveOptions const& options);

/// Prints the outcome for each queue; returns the exit code.
base::ExitCode report_removal(Context& context, std::vector<queues::RemovalOutcome> outcomes,
                              RemovalConsequences const& consequences, RemoveOptions const& options);

/// What --dry-run says; returns the exit code.
base::ExitCode preview_removal(Context& context, std::vector<queues::Doomed> const& chosen,
                               RemovalConsequences const& consequences, RemoveOptions const& options);

} // namespace rmqha::cmd
