#include "deploy/template.hpp"

#include <algorithm>
#include <array>

namespace rmqha::deploy {
namespace {

/// Lines after the first begin with `indent`, unless they are empty.
std::string indented(std::string_view value, std::string_view indent)
{
    std::string text;
    for (std::size_t i = 0; i < value.size(); ++i) {
        text += value[i];
        if (value[i] == '\n' && i + 1 < value.size() && value[i + 1] != '\n') {
            text += indent;
        }
    }
    return text;
}

/// Nothing when the line is only there for an empty value.
std::string filled_line(std::string line, Values const& values)
{
    std::string const indent(std::min(line.find_first_not_of(' '), line.size()), ' ');
    for (auto at = line.find('%'); at != std::string::npos; at = line.find('%', at)) {
        auto const end = line.find('%', at + 1);
        auto const key = std::string_view(line).substr(at, end - at).substr(1);
        auto const found = std::ranges::find(values, key, &Values::value_type::first);
        if (end == std::string::npos || found == values.end()) {
            ++at; // a percent sign
            continue;
        }
        if (found->second.empty() && at == indent.size() && end + 2 >= line.size()) {
            return {};
        }
        auto const inserted = indented(found->second, indent);
        line.replace(at, end + 1 - at, inserted);
        at += inserted.size();
    }
    if (line.size() > indent.size() && line[indent.size()] == '\n') { // the value begins with a blank line
        line.erase(0, indent.size());
    }
    return line;
}

} // namespace

std::string filled(std::string_view text, Values const& values)
{
    std::string result;
    while (!text.empty()) {
        auto const end = std::min(text.find('\n'), text.size() - 1) + 1;
        result += filled_line(std::string(text.substr(0, end)), values);
        text.remove_prefix(end);
    }
    return result;
}

std::string without_last_line_end(std::string text)
{
    if (text.ends_with('\n')) {
        text.pop_back();
    }
    return text;
}

std::string yaml_text(std::string const& name)
{
    constexpr std::array<std::string_view, 9> k_words{"y", "n", "yes", "no", "on", "off", "true", "false", "null"};
    bool const plain = name.find_first_of("0123456789") != 0 && !std::ranges::contains(k_words, name);
    return plain ? name : '"' + name + '"';
}

std::string value_after(std::string_view text, std::string_view key)
{
    auto const found = text.find(key);
    auto value = found == std::string_view::npos ? std::string_view() : text.substr(found + key.size());
    value = value.substr(0, value.find('\n'));
    bool const quoted = value.size() >= 2 && (value.front() == '"' || value.front() == '\'');
    return std::string(quoted ? value.substr(1, value.find(value.front(), 1) - 1) : value);
}

std::string context_setting(std::string const& tool_context)
{
    return tool_context.empty() ? "" : "context = \"" + tool_context + '"';
}

} // namespace rmqha::deploy
