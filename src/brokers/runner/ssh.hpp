#pragma once

#include "base/error.hpp"
#include "base/process.hpp"
#include "config/settings.hpp"

#include <optional>
#include <string>
#include <vector>

/// The system's ssh as a way to run commands elsewhere, all pure.
namespace rmqha::runner {

/// Where a node's host is: what ssh is told to connect to; nothing: this host, which is called `here`. The node's own
/// ssh= says it, else its address, else its Erlang name. Throws Error(usage) when nodes are to be here and this one is
/// not.
std::optional<std::string> ssh_destination(std::string const& node, config::Settings const& settings,
                                           std::string const& here);

/// "rabbit@" and the host's name without its domain, unless the node has a name.
std::string node_name(config::Node const& node, std::string const& here);

/// What a person types; `line` is for the shell at the other end.
std::vector<std::string> ssh_words(config::RunnerSettings const& settings, std::string const& destination,
                                   std::string const& line);

/// ssh up to the destination, for a program that can answer no question and must not wait for ever.
std::vector<std::string> ssh_login(config::RunnerSettings const& settings, std::string const& destination);

/// Runs `line` by that login, through the master at `socket` if there is one. The end of its errors says how `line`
/// ended, which ssh's own exit status does not: 255 may be either's.
std::vector<std::string> ssh_argv(std::vector<std::string> login, std::string const& socket, std::string const& line);

/// One line that runs several, and marks where each has ended. `mark` must not occur in what they print.
std::string joined_lines(std::vector<std::string> const& lines, std::string const& mark);
/// What each of them has printed, and how it ended.
std::vector<base::Finished> split_by_marks(base::Finished const& all, std::string const& mark);

/// What it means that ssh has ended with these words: no_host, unavailable, timeout, denied.
base::Error ssh_failure(std::string const& errors, std::string const& node, std::string const& destination);

/// How the line of an ssh_argv() ended, by what is left of it; takes its mark off `finished.errors`. Throws
/// ssh_failure() when ssh could not run it, or lost it.
void settle_ssh(base::Finished& finished, std::string const& node, std::string const& destination);

} // namespace rmqha::runner
