#pragma once

#include "runner/runner.hpp"

#include <string>

namespace rmqha::runner {

/// What the last start printed outside the node's log, if that was within the last minutes: from Places::outputs, or
/// else from the journal. Empty if nothing can be read. Throws Interrupted.
std::string read_startup_output(Runner& runner, std::string const& node, Places const& places, base::TimePoint deadline,
                                base::Stop const& stop);

/// The last "BOOT FAILED" report in `output` with the errors that led to it, without timestamps and crash reports.
/// Empty if there is none, or the broker has started since. Pure.
std::string boot_failure_in(std::string const& output);
/// Without what earlier runs have written, as far as that shows where they failed or began to serve. Pure.
std::string last_run_in(std::string const& output);
/// The report of a failed boot, or else the last few lines. Pure.
std::string last_words_in(std::string const& output);

/// The file that the last start banner in a container's output names as the log. Empty if the output is the log itself;
/// nothing if it does not show that yet. Pure.
std::optional<std::string> log_file_in(std::string_view output);

} // namespace rmqha::runner
