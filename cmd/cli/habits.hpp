#pragma once

#include "base/advice.hpp"

#include <span>
#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace rmqha::cmd {

// What people type from habit of rabbitmqctl, rabbitmqadmin, kubectl and gh, and what rmqha calls it.

/// The command line with rmqha's words in place of harmless synonyms. What rmqha knows as it is typed never changes.
std::vector<std::string> without_synonyms(CLI::App& root, std::vector<std::string> words);

/// The command, without "rmqha", that does what the first of these words ask for; empty if none is known.
std::string command_for_habit(std::span<std::string const> words);

/// The commands that deal with what this word names, such as "user" or "connections".
std::vector<std::string> commands_about(std::string const& word);

/// What to type in place of an option that the command does not have, as a sentence; empty if nothing is known.
base::Advice hint_for_option(CLI::App& command, std::string const& name);

} // namespace rmqha::cmd
