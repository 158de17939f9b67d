#include "config/document.hpp"

#include "base/error.hpp"
#include "base/file.hpp"
#include "base/json.hpp"
#include "base/utf8.hpp"
#include "config/saved_document.hpp"
#include "config/toml_limits.hpp"
#include "config/toml_value.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>
#include <toml++/toml.h>

#include <algorithm>
#include <cmath>
#include <set>
#include <utility>
#include <vector>

namespace rmqha::config {
namespace {

using base::Error;
using base::ExitCode;
using nlohmann::json;

[[noreturn]] void refuse_value(toml::node const& node, std::string const& path, char const* reason)
{
    base::fail(ExitCode::data, "{}:{}: {}", path, node.source().begin.line, reason);
}

json json_of(toml::node const& node, std::string const& path, int depth)
{
    if (depth > base::k_deepest_json) {
        refuse_value(node, path, fmt::format("nested deeper than {} levels", base::k_deepest_json).c_str());
    }
    if (auto const* const table = node.as_table()) {
        auto object = json::object();
        for (auto const& [key, value] : *table) {
            object[std::string(key.str())] = json_of(value, path, depth + 1);
        }
        return object;
    }
    if (auto const* const array = node.as_array()) {
        auto list = json::array();
        for (auto const& value : *array) {
            list.push_back(json_of(value, path, depth + 1));
        }
        return list;
    }
    if (auto const* const text = node.as_string()) {
        return text->get();
    }
    if (auto const* const number = node.as_integer()) {
        return number->get();
    }
    if (auto const* const number = node.as_floating_point()) {
        if (!std::isfinite(number->get())) {
            refuse_value(node, path, "infinite numbers and nan are not supported");
        }
        return number->get();
    }
    if (auto const* const boolean = node.as_boolean()) {
        return boolean->get();
    }
    refuse_value(node, path, "dates and times are not supported; put text in quotes");
}

/// The parser's description without what it quotes from a value.
std::string without_values(std::string description)
{
    if (description.contains("cannot redefine") || description.contains("cannot insert")) {
        return description; // it quotes a key
    }
    description.erase(std::min(description.find(", saw "), description.size()));
    auto const first = description.find('\'');
    if (first != std::string::npos && description.rfind("expected", first) == std::string::npos) {
        description.replace(first, description.rfind('\'') + 1 - first, "'...'");
    }
    return description;
}

json parse_toml(std::string const& text, std::string const& path)
{
    config::require_short_keys(text, path, ExitCode::data);
    try {
        return json_of(toml::parse(text, path), path, 0);
    } catch (toml::parse_error const& error) {
        std::string const description(error.description());
        throw Error(
            ExitCode::data,
            fmt::format("{}:{}: invalid TOML: {}", path, error.source().begin.line, without_values(description)),
            is_toml(path) ? toml_hint(description)
                          : "The input must be TOML or JSON; YAML is not supported. " + toml_hint(description));
    }
}

/// Where a string ends whose opening quote is at `at`.
std::size_t end_of_string(std::string const& text, std::size_t at)
{
    for (++at; at < text.size() && text[at] != '"'; ++at) {
        at += text[at] == '\\' ? 1U : 0U;
    }
    return at;
}

/// Refuses an object with the same member twice: which of them is meant nobody can say, and the last would count. Of
/// valid JSON. A callback of the parser could tell too, but makes it take quadratic time in long lists.
void refuse_repeated_members(std::string const& text, std::string const& path)
{
    std::vector<std::set<std::string>> open;
    for (auto at = text.find_first_of("{}\""); at != std::string::npos; at = text.find_first_of("{}\"", at + 1)) {
        if (text[at] == '{') {
            open.emplace_back();
        } else if (text[at] == '}') {
            open.pop_back();
        } else {
            auto const begin = std::exchange(at, end_of_string(text, at));
            if (text[text.find_first_not_of(" \t\r\n", at + 1)] != ':') {
                continue;
            }
            auto name = text.substr(begin + 1, at - begin - 1);
            if (name.contains('\\')) {
                name = base::required_json<json>(fmt::format("\"{}\"", name)).get<std::string>();
            }
            if (!open.back().insert(name).second) {
                base::fail(ExitCode::data, "{}: duplicate key \"{}\" in an object", path, name);
            }
        }
    }
}

json parse_json(std::string const& text, std::string const& path, FileKind const& kind)
{
    auto const first = text.find_first_not_of(" \t\r\n");
    if (text[first] != '{' && text[first] != '[') {
        throw Error(
            ExitCode::data, fmt::format("{}: not JSON", path),
            "JSON must begin with \"{\". For TOML, the file name must not end in .json; YAML is not supported.");
    }
    if (base::is_too_deep(text)) {
        base::fail(ExitCode::data, "{}: nested deeper than {} levels", path, base::k_deepest_json);
    }
    try {
        auto root = base::required_json<json>(text);
        if (root.is_array() && std::ranges::all_of(root, [](json const& one) { return one.contains("definition"); })) {
            root = {{"policies", std::move(root)}}; // as /api/policies has them
        }
        if (!root.is_object()) {
            throw Error(ExitCode::data, fmt::format("{}: not a JSON object", path),
                        fmt::format("It looks like this: {}", kind.example));
        }
        refuse_repeated_members(text.substr(0, text.find('\0')), path); // where the parser stops
        return root;
    } catch (json::exception const& error) {
        // "[json.exception.parse_error.101] parse error at line 1, column 2: ...", or "[...] number overflow parsing
        // '1e999'"
        std::string_view reason = error.what();
        reason.remove_prefix(std::min(reason.find("] ") + 2, reason.size()));
        reason = reason.substr(0, std::min(reason.find("; last read: "), reason.find(" parsing '")));
        base::fail(ExitCode::data, "{}: invalid JSON: {}", path, reason);
    }
}

EntryLines lines_in_toml(std::string const& text)
{
    EntryLines lines;
    for (auto const& [name, value] : toml::parse(text)) {
        if (auto const* const list = value.as_array()) {
            for (auto const& entry : *list) {
                lines[std::string(name.str())].push_back(static_cast<int>(entry.source().begin.line));
            }
        }
    }
    return lines;
}

/// Entries are what begins two levels below the root: [ of a member, then whatever comes after it or a comma.
EntryLines lines_in_json(std::string const& text)
{
    EntryLines lines;
    std::string open;  // one bracket per level
    std::string name;  // of the root's member
    bool next = false; // an entry begins with the next letter that is no blank
    int line = 1;
    for (std::size_t at = 0; at < text.size(); ++at) {
        char const letter = text[at];
        line += letter == '\n' ? 1 : 0;
        if (letter == ' ' || letter == '\t' || letter == '\r' || letter == '\n') {
            continue;
        }
        if (next && letter != ']') {
            lines[name].push_back(line);
        }
        next = false;
        if (letter == '"') {
            auto const end = end_of_string(text, at);
            name = open == "{" ? text.substr(at + 1, end - at - 1) : name;
            at = end;
        } else if (letter == '{' || letter == '[') {
            open += letter;
            next = open == "{[";
        } else if (letter == '}' || letter == ']') {
            open.pop_back();
        } else {
            next = letter == ',' && open == "{[";
        }
    }
    return lines;
}

bool has_ending(std::string const& path, std::string_view ending)
{
    return path.size() >= ending.size() &&
           std::equal(ending.rbegin(), ending.rend(), path.rbegin(),
                      [](char wanted, char letter) { return wanted == letter || wanted == letter + ('a' - 'A'); });
}

/// Text that can be parsed: not empty, and UTF-8.
void require_text(std::string_view text, std::string const& path, FileKind const& kind)
{
    if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) {
        throw Error(ExitCode::data, path + ": the file is empty", "To create one: " + kind.made_by);
    }
    std::size_t line = 1;
    for (std::size_t at = 0; at < text.size();) {
        auto const letter = base::first_letter(text.substr(at));
        if (!letter.valid) {
            throw Error(ExitCode::data, fmt::format("{}:{}: not UTF-8", path, line),
                        "It was saved in another encoding, such as Latin-1 or Windows-1252. Save it as UTF-8.");
        }
        line += text[at] == '\n' ? 1U : 0U;
        at += letter.length;
    }
}

} // namespace

bool is_toml(std::string const& path)
{
    return has_ending(path, ".toml");
}

bool holds_toml(std::string const& text, std::string const& path)
{
    if (is_toml(path) || has_ending(path, ".json") || has_ending(path, ".yaml") || has_ending(path, ".yml")) {
        return is_toml(path);
    }
    auto const plain = plain_document(text);
    auto const first = plain.find_first_not_of("[ \t\r\n");
    return first != std::string::npos && plain[first] != '{' && plain[first] != ']';
}

json object_in_file(std::string const& text, std::string const& path, FileKind const& kind)
{
    auto const plain = plain_document(text);
    require_text(plain, path, kind);
    return holds_toml(plain, path) ? parse_toml(plain, path) : parse_json(plain, path, kind);
}

EntryLines entry_lines(std::string const& text, std::string const& path)
{
    auto const plain = plain_document(text);
    return holds_toml(plain, path) ? lines_in_toml(plain) : lines_in_json(plain);
}

std::string read_document(std::string const& path, base::Advice const& hint_if_missing)
{
    auto text = base::read_file(path == "-" ? "/dev/stdin" : path, ExitCode::data);
    if (!text) {
        throw Error(ExitCode::data, fmt::format("{}: no such file", path), hint_if_missing);
    }
    return plain_document(std::move(*text));
}

std::string document_name(std::string const& path)
{
    return path == "-" ? "standard input" : path;
}

} // namespace rmqha::config
