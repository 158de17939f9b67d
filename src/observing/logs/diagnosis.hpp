#pragma once

#include "logs/cause.hpp"
#include "logs/reader.hpp"
#include "logs/timeline.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace rmqha::logs {

struct DiagnoseOptions {
    std::optional<Time> since; ///< what is told before is left out
    std::optional<Time> until; ///< and after
    /// Tells the year of times that have none, as syslog writes them.
    Time now = std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
    bool current = false; ///< the logs are read from the nodes, so they reach up to `now`
};

/// What the logs tell, and what is made of it.
struct Diagnosis {
    std::vector<LogReport> logs;    ///< as they were named, with one for each node in them
    std::vector<std::string> nodes; ///< their names, by the number that episodes have
    std::vector<Episode> timeline;  ///< by their beginning
    std::chrono::seconds gap{0};    ///< like events with no more between them are one row
    std::vector<Cause> causes;      ///< the likeliest root first
    std::vector<Repeat> refusals{}; ///< of clients, the most frequent first
    std::vector<Repeat> errors{};   ///< that no rule knows, likewise
    std::size_t begun_late = 0;     ///< nodes whose logs do not reach back to `since`, see begun_after()
    std::vector<std::string> gaps{}; ///< why it is not known whether a node is running now, for each such node

    /// Something went wrong: a cause or an error was found, or a row is worse than informative.
    bool incident() const;
    /// All was seen that it takes to say "no incident".
    bool is_complete() const;
    /// Logs that could not be read, or not to their end.
    std::size_t not_read() const;
};

/// Reads the logs in blocks, all at once and in the order of time, and judges. Memory depends on none of their lengths.
/// Throws Interrupted on a stop, Error(timeout) at the deadline.
Diagnosis diagnose(std::vector<LogInput> const& inputs, DiagnoseOptions const& options, LogReader::Patience patience);

/// The earliest log of each node whose logs begin after `since`, though it ran before: what it told then is in older
/// ones. A container's log counts even if it begins with a start: earlier containers took theirs along. Pure.
std::vector<LogReport> begun_after(std::vector<LogReport> const& logs, Time since);

} // namespace rmqha::logs
