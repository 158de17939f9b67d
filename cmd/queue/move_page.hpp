#pragma once

#include "transfer/move.hpp"

#include "base/error.hpp"
#include "output/console.hpp"

#include <cstdint>
#include <string>

namespace rmqha::cmd {

/// `queue "orders" in vhost "/" of new`.
std::string title_of(transfer::QueuePlace const& place);

/// Shows the progress line of a move with this window.
transfer::MoveProgress progress_line(output::Console& console, std::size_t window);

std::string report_text(transfer::MoveReport const& report, output::Format format);
/// What --dry-run says.
std::string preview_text(transfer::MoveReport const& report, std::uint64_t count, output::Format format);

/// Says which messages are still in the source, and why; returns the exit code.
base::ExitCode explain_rest(output::Console& console, transfer::MoveReport const& report);

} // namespace rmqha::cmd
