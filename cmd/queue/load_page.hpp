#pragma once

#include "cmd/cli/command.hpp"

#include "base/advice.hpp"
#include "dump/section_load.hpp"

#include <string>
#include <vector>

namespace rmqha::cmd {

/// Answers --check.
void answer_contents(Context& context, std::string const& file, dumpfile::Contents const& contents);
/// What --dry-run says, and a load that does not start.
void answer_load_preview(Context& context, std::vector<dump::LoadReport> const& reports,
                         std::vector<topology::Difference> const& obstacles);
void answer_loaded(Context& context, std::vector<dump::LoadReport> const& reports);

/// For a load that an error has ended. `resume`: the command that continues it.
void note_how_to_resume(output::Console& console, std::vector<dump::LoadReport> const& reports,
                        base::Advice const& resume);
/// Says which messages were altered or not loaded, and why; returns the exit code.
base::ExitCode explain_unloaded(output::Console& console, std::vector<dump::LoadReport> const& reports,
                                base::Advice const& resume);

} // namespace rmqha::cmd
