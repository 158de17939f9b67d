#pragma once

#include <string>
#include <string_view>

namespace rmqha::base {

/// How many objects and lists may lie within each other in JSON from files and peers. What copies or writes a value
/// takes stack for each level, and ends the program when there is none left.
inline constexpr int k_deepest_json = 1000;

/// Whether more of them do. Of text that is no JSON the answer means nothing.
bool is_too_deep(std::string_view json);

// Parsing and writing JSON is much code, and compiled here alone.

/// `text` as `Json`, nlohmann's json or ordered_json; discarded when it is no JSON, or nested too deep.
template <typename Json>
Json parsed_json(std::string_view text);

/// The same of text that must be JSON: else throws nlohmann's parse_error, which says where it is not.
template <typename Json>
Json required_json(std::string_view text);

/// `value` as one line, or with `indent` blanks for each level. Invalid UTF-8, which names and messages may hold, is
/// replaced.
template <typename Json>
std::string json_text(Json const& value, int indent = -1);

} // namespace rmqha::base
