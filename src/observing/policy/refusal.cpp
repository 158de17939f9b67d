#include "policy/refusal.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

namespace rmqha::policy {
namespace {

void replace_all(std::string& text, std::string_view from, std::string_view to)
{
    for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at + to.size())) {
        text.replace(at, from.size(), to);
    }
}

/// Of the pairs in an Erlang term: {"key",value}.
std::vector<std::string> keys_in(std::string const& text)
{
    std::vector<std::string> keys;
    for (auto at = text.find("{\""); at != std::string::npos; at = text.find("{\"", at + 1)) {
        auto const begin = at + 2;
        auto const end = text.find('"', begin);
        if (end != std::string::npos && end > begin && text[end + 1] == ',') {
            keys.push_back(text.substr(begin, end - begin));
        }
    }
    return keys;
}

} // namespace

std::string refusal_in_words(std::string_view reason)
{
    std::string text(reason);
    constexpr std::pair<char const*, char const*> k_escapes[] = {
        {"&lt;", "<"},  {"&gt;", ">"},  {"&quot;", "\""}, {"&#39;", "'"},
        {"&amp;", "&"}, {"<<\"", "\""}, {"\">>", "\""},   {"Validation failed\n\n", ""}};
    for (auto const& [from, to] : k_escapes) {
        replace_all(text, from, to);
    }
    text.erase(text.find_last_not_of('\n') + 1);

    constexpr std::string_view k_unknown = "are not recognised policy settings";
    if (text.find(k_unknown) != std::string::npos) {
        auto const names = keys_in(text);
        return fmt::format("this broker does not support the key{} {}", names.size() == 1 ? "" : "s",
                           fmt::join(names, ", "));
    }
    constexpr std::string_view k_regexp = "{invalid_regexp,"; // "*",{"nothing to repeat",0}}
    if (auto const begin = text.find(k_regexp), end = text.rfind(",{\""); begin != std::string::npos && end != std::string::npos && end > begin) {
        auto const pattern = text.substr(begin + k_regexp.size(), end - begin - k_regexp.size());
        return fmt::format(R"({} is not a regular expression: {}; ".*" matches every name)", pattern,
                           text.substr(end + 3, text.find('"', end + 3) - end - 3));
    }
    replace_all(text, "\n", " ");
    return text;
}

} // namespace rmqha::policy
