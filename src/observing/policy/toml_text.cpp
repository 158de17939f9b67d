#include "policy/toml_text.hpp"

#include "base/json.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <vector>

namespace rmqha::policy {

using nlohmann::json;

namespace {

/// JSON's strings are TOML's, but for DEL, which TOML wants escaped.
std::string scalar_text(json const& value)
{
    auto text = base::json_text(value);
    for (auto at = text.find('\x7f'); at != std::string::npos; at = text.find('\x7f', at)) {
        text.replace(at, 1, "\\u007F");
    }
    return text;
}

} // namespace

std::string toml_key(std::string const& key)
{
    bool const bare = !key.empty() && std::ranges::all_of(key, [](unsigned char c) {
        return c < 0x80 && (std::isalnum(c) != 0 || c == '-' || c == '_');
    });
    return bare ? key : scalar_text(key);
}

std::string toml_value(json const& value)
{
    std::vector<std::string> parts;
    if (value.is_array()) {
        for (auto const& item : value) {
            parts.push_back(toml_value(item));
        }
        return fmt::format("[{}]", fmt::join(parts, ", "));
    }
    if (value.is_object()) {
        for (auto const& [key, item] : value.items()) {
            parts.push_back(fmt::format("{} = {}", toml_key(key), toml_value(item)));
        }
        return parts.empty() ? "{}" : fmt::format("{{ {} }}", fmt::join(parts, ", "));
    }
    return scalar_text(value);
}

} // namespace rmqha::policy
