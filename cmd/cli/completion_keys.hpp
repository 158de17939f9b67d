#pragma once

#include <string>
#include <utility>
#include <vector>

namespace rmqha::cmd {

/// Words with their meanings.
using Described = std::vector<std::pair<std::string, std::string>>;

/// The keys of the KEY=VALUE words of `command` ("setup.set"), given its first argument; empty if it takes none.
Described keys_of(std::string const& command, std::string const& first_argument);

/// Whether the value of KEY=VALUE, as far as it is typed, names a file.
bool names_file(std::string const& word);

/// What KIND may be in this command of `setup`.
Described kinds_of(std::string const& command);

} // namespace rmqha::cmd
