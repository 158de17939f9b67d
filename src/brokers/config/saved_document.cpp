#include "config/saved_document.hpp"

#include "base/saved_text.hpp"

#include <algorithm>
#include <string_view>

namespace rmqha::config {
namespace {

/// The size of the string or comment that `rest` begins with; 0 if it begins with neither.
std::size_t literal_size(std::string_view rest)
{
    if (rest.front() == '#') {
        return std::min(rest.find('\n'), rest.size());
    }
    if (rest.front() != '"' && rest.front() != '\'') {
        return 0;
    }
    auto const quotes = rest.substr(0, rest.starts_with(R"(""")") || rest.starts_with("'''") ? 3 : 1);
    auto at = quotes.size();
    while (at < rest.size() && !rest.substr(at).starts_with(quotes)) {
        at += rest[at] == '\\' && quotes.front() == '"' ? 2U : 1U;
    }
    // Up to two more quotes before the closing three are text.
    return std::min(rest.size(), quotes.size() == 1 ? at + 1 : rest.find_first_not_of(quotes.front(), at));
}

} // namespace

std::string plain_document(std::string text)
{
    constexpr std::string_view k_no_break_space = "\xC2\xA0";
    text = base::saved_text(std::move(text));
    if (!text.contains(k_no_break_space)) {
        return text;
    }
    std::string plain;
    for (std::string_view rest = text; !rest.empty();) {
        bool const is_space = rest.starts_with(k_no_break_space);
        auto const size = is_space ? k_no_break_space.size() : std::max<std::size_t>(literal_size(rest), 1);
        plain += is_space ? " " : rest.substr(0, size);
        rest.remove_prefix(size);
    }
    return plain;
}

} // namespace rmqha::config
