#pragma once

#include <span>
#include <string>

namespace rmqha::base {

/// Text as one word of a POSIX shell's command line: quoted if need be. No byte of it but 0 does harm. Pure.
std::string shell_word(std::string const& text);
/// The words as a command line that a POSIX shell takes apart into the same again. Pure.
std::string shell_line(std::span<std::string const> words);

} // namespace rmqha::base
