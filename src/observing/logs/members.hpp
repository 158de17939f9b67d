#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace rmqha::logs {

/// Goes through the members of a JSON object that stands in a line, those of objects within it aside. For speed it only
/// looks at what it takes to tell them apart: whether a line is flawless JSON is of no interest here. What is cut off
/// within a value still has that value.
class Members {
public:
    struct Member {
        std::string_view name;
        std::string_view value; ///< as it is written: "text" in its quotes, 12, [1, 2]
    };

    explicit Members(std::string_view line);

    /// Nothing at the end, or when it is no JSON from there on.
    std::optional<Member> next();

private:
    void skip_blanks();
    std::string_view take_string();
    std::string_view take_value();

    std::string_view m_rest;
};

/// What a value says: a string without quotes and escapes, UTF-8; a list of bytes (as journalctl writes text with
/// control characters) as text; a number or word as it is; "" for null.
std::string text_of(std::string_view value);

} // namespace rmqha::logs
