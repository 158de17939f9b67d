#pragma once

#include <string>
#include <string_view>
#include <vector>

// Regular expressions for names, as PCRE and so the broker reads them.
namespace rmqha::base {

enum class Escaping {
    readable,
    plain_ascii, ///< for a command on a host: bytes in place of blanks, quotes and other scripts
};

/// Matches the text as it is.
std::string escaped_pattern(std::string_view text, Escaping escaping = Escaping::readable);

/// Matches exactly these names: "^(a|b)$".
std::string pattern_for(std::vector<std::string> const& names, Escaping escaping = Escaping::readable);

} // namespace rmqha::base
