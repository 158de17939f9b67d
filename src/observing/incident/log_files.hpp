#pragma once

#include "logs/stamp.hpp"
#include "runner/runner.hpp"

#include <optional>
#include <string>
#include <vector>

/// What the hosts of nodes know of an incident: their logs, wherever those are, and the state that they are in now.
namespace rmqha::incident {

/// How much of a node's log is wanted.
struct LogExtent {
    std::optional<logs::Time> since{};
    std::uint64_t bytes = UINT64_MAX; ///< from its end
    bool with_output = true;          ///< also what its starts have printed, and what systemd says of them
};

struct LogFile {
    std::string path;
    logs::Time written{};
    std::uint64_t size = 0;
};

/// Prints what files_in() reads: all files beside the node's log, and its outputs. Pure.
std::vector<std::string> listing_command(runner::Places const& places);
/// Pure.
std::vector<LogFile> files_in(std::string const& listing);

struct LogChoice {
    std::vector<runner::FileEnd> files{}; ///< the oldest first
    bool reaches_back = false;            ///< nothing was logged between LogExtent::since and the first of them
    std::optional<logs::Time> written{};  ///< when the last message was
};

/// Of `log` and its rotated files. If neither time nor size is given, those of the last day, and one with messages.
/// Pure.
LogChoice choice_of(std::vector<LogFile> files, std::string const& log, LogExtent const& extent, logs::Time now);

} // namespace rmqha::incident
