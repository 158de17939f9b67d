#pragma once

#include "base/error.hpp"
#include "output/console.hpp"
#include "transfer/match_counter.hpp"
#include "transfer/move.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>

namespace rmqha::cmd {

/// `queue "orders" in vhost "/" of new`.
std::string title_of(transfer::QueuePlace const& place);

/// The value of "ending" in JSON.
char const* name_of(transfer::Ending ending);

/// Shows the progress line of a move with this window.
transfer::MoveProgress progress_line(output::Console& console, std::size_t window);

/// The value of "altered" in JSON.
nlohmann::ordered_json alterations_json(transfer::MoveReport const& report);

std::string report_text(transfer::MoveReport const& report, output::Format format);

struct PreviewStyle {
    output::Format format = output::Format::table;
    output::Layout layout{};
};
/// What --dry-run says, and a move that does not start.
std::string preview_text(transfer::Move const& move, std::optional<transfer::MatchCount> const& matches,
                         PreviewStyle const& style);
/// For a move that starts: a line for each difference.
void warn_of_differences(output::Console& console, transfer::MoveReport const& report);

/// A warning for each way in which messages did not arrive as they were published.
/// With `accepted`, as in a migration, a field whose loss is not among these keys makes the job incomplete.
void warn_of_alterations(output::Console& console, transfer::MoveReport const& report,
                         std::set<std::string> const* accepted = nullptr);

/// Says which messages were altered or are still in the source, and why; returns the exit code.
base::ExitCode explain_rest(output::Console& console, transfer::MoveReport const& report);

} // namespace rmqha::cmd
