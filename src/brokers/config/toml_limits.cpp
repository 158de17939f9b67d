#include "config/toml_limits.hpp"

#include <algorithm>

namespace rmqha::config {
namespace {

/// The last character of the TOML string that begins at `at`; of one that does not end, the last that belongs to it.
std::size_t end_of_toml_string(std::string_view toml, std::size_t at)
{
    char const quote = toml[at];
    std::string const triple(3, quote);
    bool const multiline = toml.substr(at).starts_with(triple);
    for (at += multiline ? triple.size() : 1; at < toml.size(); ++at) {
        if (toml[at] == '\\' && quote == '"') {
            ++at;
        } else if (multiline && toml.substr(at).starts_with(triple)) {
            return std::min(toml.find_first_not_of(quote, at), toml.size()) - 1; // its text may end in quotes
        } else if (!multiline && (toml[at] == quote || toml[at] == '\n')) {
            return at;
        }
    }
    return toml.size();
}

} // namespace

void require_short_keys(std::string_view toml, std::string const& path, base::ExitCode code)
{
    int parts = 1;
    for (std::size_t at = 0; at < toml.size(); ++at) {
        char const c = toml[at];
        if (c == '"' || c == '\'') {
            at = end_of_toml_string(toml, at);
        } else if (c == '#') {
            at = std::min(toml.find('\n', at), toml.size()) - 1;
        } else if (c == '\n' || c == '=' || c == ',') {
            parts = 1;
        } else if (c == '.' && ++parts > k_most_key_parts) {
            base::fail(code, "{}:{}: a key has more than {} parts", path,
                       std::ranges::count(toml.substr(0, at), '\n') + 1, k_most_key_parts);
        }
    }
}

} // namespace rmqha::config
