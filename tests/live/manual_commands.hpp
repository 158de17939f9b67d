#pragma once

#include "base/process.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace rmqha::test {

/// A command that the manual shows after "$ ".
struct Shown {
    std::string command;
    std::vector<std::string> answer; ///< lines of it
};

/// The source of a manual page from one line on, up to another.
std::string manual_part(std::string const& page, std::string const& from, std::string const& to);

std::vector<Shown> commands_in(std::string const& text);

/// Runs a command line in a shell in `folder`, which has the configuration too. `rmqha` there is the one under test,
/// and every question is answered with yes.
base::Finished type_in(std::filesystem::path const& folder, std::string const& command);

} // namespace rmqha::test
