#pragma once

#include "recover/facts.hpp"

#include "base/clock.hpp"

namespace rmqha::recover {

/// Asks a node's host for all that Node tells. What cannot be found out is left out; only a host that tells nothing at
/// all is a problem, which `unreached` names. Throws Interrupted.
Node look_at(runner::Runner& runner, std::string const& node, base::TimePoint deadline, base::Stop const& stop);

/// When the node last booted, by its log. Throws Error if its host cannot be reached, and Interrupted.
std::optional<logs::Time> last_boot_of(runner::Runner& runner, std::string const& node, base::TimePoint deadline,
                                       base::Stop const& stop);

/// Runs a command on the files of a node, running or stopped. Nothing: it could not be run. Throws Interrupted.
std::optional<base::Finished> run_on_files(runner::Runner& runner, Node const& node, std::vector<std::string> argv,
                                           base::TimePoint deadline, base::Stop const& stop);

/// The user who runs RabbitMQ; empty if that cannot be seen. Throws Interrupted.
std::string owner_of_home(runner::Runner& runner, Node const& node, base::TimePoint deadline, base::Stop const& stop);

/// All nodes at once.
Facts look_at_all(runner::Runner& runner, std::vector<std::string> const& nodes, base::TimePoint deadline,
                  base::Clock const& clock, base::Stop const& stop);

} // namespace rmqha::recover
