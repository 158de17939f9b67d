#pragma once

#include "cmd/cli/options.hpp"

#include <string>
#include <vector>

// A repeatable option takes one value each time it is given, so in "--drop a b" the word "b" is an argument.
namespace rmqha::cmd {

/// An argument that stands right behind the value of a repeatable option.
struct StrayWord {
    std::string option; ///< "--drop"
    std::string value;
    std::string argument; ///< "PATTERN"
    std::string word;
    bool splits_arguments = false; ///< another argument stands before the option

    /// Throws Error(usage).
    [[noreturn]] void refuse() const;
};

/// Of the parsed command.
std::vector<StrayWord> stray_words(Command command);

/// For a command that changes something: throws Error(usage) for a word that looks like one more value of the option.
void refuse_stray_words(Command command);

} // namespace rmqha::cmd
