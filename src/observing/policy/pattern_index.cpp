#include "policy/pattern_index.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>

namespace rmqha::policy {
namespace {

/// Where the class ends whose "[" is at `at`.
std::size_t end_of_class(std::string_view pattern, std::size_t at)
{
    at += pattern.substr(at + 1).starts_with('^') ? 2U : 1U;
    for (auto const first = at; at < pattern.size() && (pattern[at] != ']' || at == first); ++at) {
        at += pattern[at] == '\\' ? 1U : 0U;
    }
    return at;
}

/// Options, quotes, escapes with an argument and named classes change how the rest is read.
bool is_plain(std::string_view pattern)
{
    for (std::size_t at = 0; at + 1 < pattern.size(); ++at) {
        auto const rest = pattern.substr(at);
        if ((rest.starts_with("(?") && !rest.starts_with("(?:") && !rest.starts_with("(?!")) ||
            rest.starts_with("(*") || rest.starts_with("[:")) {
            return false;
        }
        if (rest.starts_with('\\')) {
            if (std::isalnum(static_cast<unsigned char>(rest[1])) != 0 &&
                !std::string_view("dDwWsSbB").contains(rest[1])) {
                return false;
            }
            ++at;
        }
    }
    return true;
}

/// Texts that every match contains: the letters outside groups, where these follow each other. Some may be empty.
std::vector<std::string> required_texts(std::string_view pattern)
{
    std::vector<std::string> texts{""};
    int depth = 0;
    for (std::size_t at = 0; at < pattern.size(); ++at) {
        char const letter = pattern[at];
        bool is_literal = !std::string_view("^$.|?*+()[{}").contains(letter);
        if (letter == '\\') {
            ++at;
            is_literal = at < pattern.size() && std::isalnum(static_cast<unsigned char>(pattern[at])) == 0;
        } else if (letter == '|' && depth == 0) {
            return {""};
        } else if (letter == '[') {
            at = end_of_class(pattern, at);
        } else if (std::string_view("?*{").contains(letter) && !texts.back().empty()) {
            texts.back().pop_back(); // it may be missing
        }
        at = letter == '{' ? std::min(pattern.find_first_not_of("0123456789, ", at + 1), pattern.size()) - 1 : at;
        depth += letter == '(' ? 1 : letter == ')' ? -1 : 0;
        if (is_literal && depth == 0) {
            texts.back() += pattern[at];
        } else if (!texts.back().empty()) {
            texts.emplace_back();
        }
    }
    return texts;
}

} // namespace

PatternIndex::PatternIndex(std::vector<std::string_view> const& patterns)
{
    std::vector<std::vector<std::string>> required;
    std::map<std::string, std::size_t> uses;
    for (auto const pattern : patterns) {
        for (auto const& text :
             required.emplace_back(is_plain(pattern) ? required_texts(pattern) : std::vector<std::string>{""})) {
            uses[text] = text.empty() ? SIZE_MAX : uses[text] + 1;
        }
    }
    for (std::size_t place = 0; place < required.size(); ++place) {
        auto const& rarest = *std::ranges::min_element(required[place], {}, [&](std::string const& text) {
            return std::pair(uses.at(text), SIZE_MAX - text.size());
        });
        m_places[rarest].push_back(place);
        m_lengths.insert(rarest.size());
    }
}

std::vector<std::size_t> PatternIndex::near(std::string_view name) const
{
    std::vector<std::size_t> places;
    for (auto const length : m_lengths) {
        for (std::size_t at = 0; at + length <= name.size() && (length > 0 || at == 0); ++at) {
            if (auto const found = m_places.find(name.substr(at, length)); found != m_places.end()) {
                places.append_range(found->second);
            }
        }
    }
    std::ranges::sort(places);
    places.erase(std::ranges::unique(places).begin(), places.end());
    return places;
}

} // namespace rmqha::policy
