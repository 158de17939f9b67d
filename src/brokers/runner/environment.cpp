#include "runner/environment.hpp"

#include "base/shell.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <regex>
#include <sstream>

namespace rmqha::runner {

void Environment::add_assignments(std::string const& text)
{
    static std::regex const k_assignment(R"re("(\w+)=([^"]*)"|(\w+)=(\S*))re");
    for (std::sregex_iterator at(text.begin(), text.end(), k_assignment), end; at != end; ++at) {
        auto const group = (*at)[1].matched ? 1U : 3U;
        m_values[at->str(group)] = at->str(group + 1);
    }
}

void Environment::add_script(std::string const& text)
{
    constexpr std::size_t k_longest_line = 2000; // std::regex recurses for each character
    static std::regex const k_plain(R"(\s*(?:export\s+)?(\w+)=(.*))");
    static std::regex const k_any(R"((\w+):?=)");
    static std::regex const k_include(R"((^|[\s;&|])(\.|source|eval)\s)");
    static std::regex const k_opens(R"(^\s*(if|case|for|while)\s)");
    static std::regex const k_closes(R"((^|[\s;])(fi|esac|done)\s*$)");
    int depth = 0;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        line = line.substr(0, std::min(line.find_last_not_of('\r') + 1, k_longest_line));
        if (auto const first = line.find_first_not_of(" \t"); first == std::string::npos || line[first] == '#') {
            continue;
        }
        if (std::smatch match; std::regex_match(line, match, k_plain)) {
            m_values[match.str(1)] = depth == 0 ? expanded(match.str(2)) : std::nullopt;
            continue;
        }
        for (std::sregex_iterator at(line.begin(), line.end(), k_any), end; at != end; ++at) {
            m_values[at->str(1)] = std::nullopt;
        }
        m_includes = m_includes || std::regex_search(line, k_include);
        depth += (std::regex_search(line, k_opens) ? 1 : 0) - (std::regex_search(line, k_closes) ? 1 : 0);
    }
}

/// The first word, with quotes and known variables resolved.
std::optional<std::string> Environment::expanded(std::string_view text) const
{
    constexpr std::string_view k_name = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_";
    std::string value;
    char quote = 0;
    while (!text.empty() && (quote != 0 || !std::string_view(" \t;").contains(text.front()))) {
        auto const letter = text.front();
        text.remove_prefix(1);
        if (letter == quote || (quote == 0 && (letter == '"' || letter == '\''))) {
            quote = quote == 0 ? letter : '\0';
        } else if (quote == '\'' || (letter != '$' && letter != '`' && letter != '\\')) {
            value += letter;
        } else {
            auto const braces = text.starts_with('{') ? 1U : 0U;
            auto const name = text.substr(braces, text.find_first_not_of(k_name, braces) - braces);
            auto const known = m_values.find(name);
            text.remove_prefix(braces + name.size());
            if (letter != '$' || known == m_values.end() || !known->second || (braces == 1 && !text.starts_with('}'))) {
                return std::nullopt;
            }
            text.remove_prefix(braces);
            value += *known->second;
        }
    }
    return quote == 0 ? std::optional(value) : std::nullopt;
}

std::optional<std::string> Environment::value_of(std::string const& name) const
{
    for (auto const& variable : {"RABBITMQ_" + name, name}) {
        if (auto const found = m_values.find(variable); found != m_values.end() && found->second != "") {
            return found->second;
        }
    }
    return m_includes ? std::nullopt : std::optional(std::string());
}

std::string Environment::script_to_run(std::string const& file, std::vector<std::string> const& names) const
{
    std::string script;
    for (auto const& [name, value] : m_values) {
        script += value ? fmt::format("export {}={}\n", name, base::shell_word(*value)) : "";
    }
    script += fmt::format("set -u\n. {} </dev/null >/dev/null\n", base::shell_word(file));
    for (auto const& name : names) {
        script += fmt::format(R"(printf '"%s=%s"\n' {0} "${{RABBITMQ_{0}:-${{{0}:-}}}}"; )", name);
    }
    return script + "exit\n";
}

} // namespace rmqha::runner
