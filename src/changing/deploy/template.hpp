#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace rmqha::deploy {

using Values = std::vector<std::pair<std::string_view, std::string>>;

/// `text` with each %key% replaced by its value. A value of several lines is indented as its key is; a line that holds
/// nothing but a key with an empty value is left out. Pure.
std::string filled(std::string_view text, Values const& values);

/// For text that goes before a line end.
std::string without_last_line_end(std::string text);

/// A name in lower case as a string of YAML: in quotes if it could be read as a number or a boolean, as 1e3 and no are.
std::string yaml_text(std::string const& name);

/// The rest of the line that has `key`, without quotes; empty if there is none. For files that were written from here.
std::string value_after(std::string_view text, std::string_view key);

/// The line of rmqha.toml that names the context of docker or kubectl; empty if that is.
std::string context_setting(std::string const& tool_context);

} // namespace rmqha::deploy
