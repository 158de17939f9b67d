#include "base/pattern.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

namespace rmqha::base {

std::string escaped_pattern(std::string_view text, Escaping escaping)
{
    std::string pattern;
    for (char const c : text) {
        auto const byte = static_cast<unsigned char>(c);
        bool const is_plain = std::isalnum(byte) != 0 || std::string_view("_-/.").contains(c);
        if (byte < ' ' || (escaping == Escaping::plain_ascii && !is_plain)) {
            pattern += fmt::format("\\x{:02x}", byte);
        } else {
            pattern += !std::string_view(R"(\^$.|?*+()[]{})").contains(c) ? "" : "\\";
            pattern += c;
        }
    }
    return pattern;
}

std::string pattern_for(std::vector<std::string> const& names, Escaping escaping)
{
    std::vector<std::string> escaped(names.size());
    std::ranges::transform(names, escaped.begin(), [&](auto const& name) { return escaped_pattern(name, escaping); });
    return fmt::format("^({})$", fmt::join(escaped, "|"));
}

} // namespace rmqha::base
