#pragma once

#include "runner/host_access.hpp"

#include <string>

namespace rmqha::runner {

inline constexpr std::uint64_t k_output_size = 32768; ///< bytes to read: a crash report alone has some kilobytes

/// What a start within the last minutes printed outside the node's log: from the files to which packages redirect it,
/// or else from systemd's journal. Empty if nothing can be read. Throws Interrupted.
std::string read_startup_output(HostAccess const& access, config::RunnerSettings const& settings,
                                std::string const& node, base::TimePoint deadline, base::Stop const& stop);

/// The last "BOOT FAILED" report in `output` with the errors that led to it, without timestamps and crash reports.
/// Empty if there is none, or the broker has started since. Pure.
std::string boot_failure_in(std::string const& output);
/// Without what earlier runs have written, as far as that shows where they failed or began to serve. Pure.
std::string last_run_in(std::string const& output);
/// The report of a failed boot, or else the last few lines. Pure.
std::string last_words_in(std::string const& output);

} // namespace rmqha::runner
