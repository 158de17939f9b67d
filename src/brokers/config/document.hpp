#pragma once

#include "base/advice.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace rmqha::config {

/// Whether a file of this name is TOML: it ends in .toml, in whatever case. All others are written as JSON.
bool is_toml(std::string const& path);
/// Whether it is read as TOML: by its name, or by its beginning if the name does not say.
bool holds_toml(std::string const& text, std::string const& path);

/// The text of a file, or of standard input for "-", as plain_document() makes it. Throws Error(data).
std::string read_document(std::string const& path, base::Advice const& hint_if_missing);
/// What messages call it.
std::string document_name(std::string const& path);

/// What hints say of the kind of file that was expected.
struct FileKind {
    base::Advice made_by = base::command("rmqha policy export");
    std::string_view example = R"({"policies": [{"name": "ha", "pattern": "^ha", "definition": {}}]})";
};

/// The object that a file with policies holds. Throws Error(data) naming path and line: no text in UTF-8, neither TOML
/// nor JSON, an object with the same member twice, too deeply nested. The message quotes no value, which might be
/// a password.
nlohmann::json object_in_file(std::string const& text, std::string const& path, FileKind const& kind = {});

/// The lines on which the entries of each list of the root begin, by the list's name.
using EntryLines = std::map<std::string, std::vector<int>, std::less<>>;
/// Of a text that object_in_file() has read.
EntryLines entry_lines(std::string const& text, std::string const& path);

} // namespace rmqha::config
