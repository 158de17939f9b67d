#include "transfer/misreading.hpp"

#include "base/error.hpp"
#include "base/shell.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace rmqha::transfer {
namespace {

using Texts = std::vector<std::string>;

struct Reading {
    std::string problem;
    std::vector<Texts> alternatives;
    bool is_split = false;
};

std::string unquoted(std::string const& value)
{
    constexpr std::array<std::pair<std::string_view, std::string_view>, 5> k_quotes{
        {{"\"", "\""}, {"'", "'"}, {"`", "`"}, {"“", "”"}, {"‘", "’"}}};
    for (auto const& [opening, closing] : k_quotes) {
        if (value.starts_with(opening) && value.ends_with(closing) &&
            value.find(closing, opening.size()) == value.size() - closing.size()) {
            return value.substr(opening.size(), value.size() - opening.size() - closing.size());
        }
    }
    return value;
}

/// Without the blanks, the semicolon, and the brackets or slashes that other languages put around it.
std::string unwrapped(Selection::Condition const& condition)
{
    auto value = condition.text;
    if (condition.field.name() == "body") { // in JSON and XML, all of these are ordinary
        return value;
    }
    auto const is_in = [&](char opening, char closing) {
        return value.size() > 2 && value.front() == opening && value.back() == closing;
    };
    if (!condition.pattern) {
        value.erase(value.find_last_not_of(" ;") + 1);
    }
    bool const is_list = is_in('[', ']') && value.find_first_of("[]-", 1) == value.size() - 1 && value.contains(',');
    bool const is_wrapped =
        condition.pattern ? is_list || is_in('/', '/') : is_in('(', ')') || is_in('[', ']') || is_in('{', '}');
    return is_wrapped ? value.substr(1, value.size() - 2) : value;
}

/// A regular expression for the same text, with "*" as in the shell.
std::string expression_of(std::string const& glob)
{
    std::string expression;
    for (char const letter : glob) {
        expression += letter == '*' ? "." : std::string_view("\\^$.|?+()[]{}").contains(letter) ? "\\" : "";
        expression += letter;
    }
    return expression;
}

Texts split_at(std::string const& value, std::string const& separator)
{
    auto const text = folded(value);
    Texts parts;
    for (std::size_t at = 0; at <= text.size();) {
        auto const end = std::min(text.find(separator, at), text.size());
        auto const part = value.substr(at, end - at);
        auto const begin = std::min(part.find_first_not_of(' '), part.size());
        parts.push_back(part.substr(begin, part.find_last_not_of(' ') + 1 - begin));
        at = end + separator.size();
    }
    return parts;
}

std::optional<Reading> reading_of(Selection::Condition const& condition);

/// The condition with its probable spelling, if that is one condition.
std::string corrected(std::string const& text)
{
    auto const reading = reading_of(Selection({text}).conditions().front());
    return reading && !reading->is_split ? reading->alternatives.front().front() : text;
}

std::string with_value(Selection::Condition const& condition, std::string const& value, bool is_pattern)
{
    return fmt::format("{}{}{}{}", condition.field.name(), condition.negated ? "!" : "", is_pattern ? "~" : "=", value);
}

/// "a=1 and b=2", or "a=1,2".
std::optional<Reading> split_reading(Selection::Condition const& condition, std::string const& value,
                                     std::string const& separator)
{
    auto parts = split_at(value, separator);
    if (parts.size() < 2 || std::ranges::count(parts, "") > 0) {
        return std::nullopt;
    }
    bool const is_pattern = condition.pattern.has_value();
    bool const is_list = separator.size() == 1;
    auto const word = split_at(separator, "\n").front();
    Reading reading{.problem = word.empty() ? "the blank is part of the value"
                                            : fmt::format(R"("{}" is part of the value)", word),
                    .alternatives = {},
                    .is_split = true};
    if (std::all_of(parts.begin() + 1, parts.end(), is_condition) && !(is_pattern && separator == "|")) {
        parts.front() = with_value(condition, parts.front(), is_pattern);
        std::ranges::transform(parts, parts.begin(), corrected);
        bool const is_any = separator == " or " || separator.starts_with('|');
        for (auto const& part : parts) {
            (is_any || reading.alternatives.empty() ? reading.alternatives.emplace_back() : reading.alternatives.back())
                .push_back(part);
        }
        return reading;
    }
    auto const has_blank = [](std::string const& part) { return unquoted(part) == part && part.contains(' '); };
    auto const field = condition.field.name();
    bool const is_text = field == "body" || (separator == " " && field.starts_with("header.")) ||
                         (is_list && std::ranges::any_of(parts, has_blank));
    bool const is_expression = separator == "|" || separator == " " || value.find_first_of("{[") != std::string::npos ||
                               (!condition.negated && value == condition.text);
    if (is_text || (is_pattern && is_expression)) {
        return std::nullopt;
    }
    for (auto& part : parts) {
        part = is_pattern ? unquoted(part) : expression_of(unquoted(part));
    }
    auto const any = fmt::format("{}", fmt::join(parts, "|"));
    reading.alternatives = {{with_value(condition, is_pattern ? any : "^(" + any + ")$", true)}};
    return reading;
}

/// Of a single value: "inv*", SQL's "inv%", and the "a|" that an unset variable leaves.
std::optional<Reading> wildcard_reading(Selection::Condition const& condition, std::string const& value)
{
    auto const* const marks = condition.pattern ? "%|" : "%";
    auto const begin = value.find_first_not_of(marks);
    if (begin == std::string::npos) {
        return std::nullopt;
    }
    auto const core = value.substr(begin, value.find_last_not_of(marks) + 1 - begin);
    auto const mark = begin > 0 ? value.front() : value.back();
    auto const* const problem = mark == '|' ? "an empty alternative matches everything" : R"("%" is no wildcard)";
    if (condition.pattern) {
        return core == value || core.ends_with('\\')
                   ? std::nullopt
                   : std::optional(Reading{problem, {{with_value(condition, core, true)}}, true});
    }
    auto const glob = (begin > 0 ? "*" : "") + core + (value.back() == '%' ? "*" : "");
    if (!glob.contains('*')) {
        return std::nullopt;
    }
    return Reading{core == value ? R"("*" is no wildcard)" : problem,
                   {{with_value(condition, "^" + expression_of(glob) + "$", true)}}};
}

std::optional<Reading> reading_of(Selection::Condition const& condition)
{
    bool const is_pattern = condition.pattern.has_value();
    auto const& value = condition.text;
    if (!is_pattern && condition.test != Selection::Test::equal) {
        return std::nullopt;
    }
    if (!is_pattern && value.starts_with('~') && value.size() > 1) {
        return Reading{R"("~" is part of the value)", {{with_value(condition, unquoted(value.substr(1)), true)}}};
    }
    auto const bare = unwrapped(condition);
    auto const inner = unquoted(bare);
    for (auto const* const separator : {" and ", "&&", " or ", "||", "\\|", ",", "|", " "}) {
        if (auto reading = inner == bare ? split_reading(condition, bare, separator) : std::nullopt) {
            return reading;
        }
    }
    if (auto reading = wildcard_reading(condition, inner)) {
        return reading;
    }
    if (inner == value) {
        return std::nullopt;
    }
    return Reading{inner != bare ? "the quotes are part of the value" : "every character is part of the value",
                   {{with_value(condition, inner, is_pattern)}}};
}

} // namespace

std::string Misreading::meant_text() const
{
    Texts alternatives;
    for (auto const& selection : meant) {
        Texts words;
        for (auto const& text : selection.texts()) {
            words.insert(words.end(), {"--where", text});
        }
        alternatives.push_back(base::shell_line(words));
    }
    return fmt::format("{}", fmt::join(alternatives, ", and another run with "));
}

std::vector<Misreading> misreadings_of(Selection const& selection)
{
    std::vector<Misreading> found;
    for (std::size_t i = 0; i < selection.conditions().size(); ++i) {
        auto const& condition = selection.conditions()[i];
        if (condition.test != Selection::Test::exists && condition.text.empty()) {
            found.push_back({.condition = selection.texts()[i], .problem = "the value is empty", .meant = {}});
            continue;
        }
        try {
            auto const reading = reading_of(condition);
            if (!reading) {
                continue;
            }
            found.push_back({.condition = selection.texts()[i],
                             .problem = reading->problem,
                             .meant = {reading->alternatives.begin(), reading->alternatives.end()}});
        } catch (base::Error const&) { // the other reading is no condition, so it was not meant
        }
    }
    return found;
}

void refuse_misreadings(Selection const& selection)
{
    if (auto const found = misreadings_of(selection); !found.empty()) {
        auto const& one = found.front();
        throw base::Error(base::ExitCode::usage, fmt::format("--where {}: {}", one.condition, one.problem),
                          fmt::format("{} If the value is right, add --literal.",
                                      one.meant.empty() ? base::k_unset_variable_hint
                                                        : fmt::format("Did you mean {}?", one.meant_text())));
    }
}

} // namespace rmqha::transfer
