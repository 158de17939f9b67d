#include "config/toml_value.hpp"

#include "base/units.hpp"

#include <fmt/format.h>

namespace rmqha::config {

std::string_view type_name(toml::node const& node)
{
    switch (node.type()) {
    case toml::node_type::table:
        return "a table";
    case toml::node_type::array:
        return "an array";
    case toml::node_type::string:
        return "a string";
    case toml::node_type::integer:
        return "an integer";
    case toml::node_type::floating_point:
        return "a number with a fraction";
    case toml::node_type::boolean:
        return "a boolean";
    default:
        return "a date or time";
    }
}

std::optional<std::string> scalar_text(toml::node const& node)
{
    if (auto const* const text = node.as_string()) {
        return text->get();
    }
    if (auto const* const number = node.as_integer()) {
        return std::to_string(number->get());
    }
    if (auto const* const number = node.as_floating_point()) {
        return fmt::format("{}", number->get());
    }
    if (auto const* const boolean = node.as_boolean()) {
        return boolean->get() ? "true" : "false";
    }
    return std::nullopt;
}

std::string_view wanted(OptionType type)
{
    switch (type) {
    case OptionType::number:
        return "a whole number";
    case OptionType::levels:
        return "a whole number, or a string of two, such as \"85,95\"";
    case OptionType::toggle:
        return "true or false";
    case OptionType::duration:
        return "a string with its unit, such as \"30s\"";
    case OptionType::text:
        break;
    }
    return "a string";
}

bool fits(toml::node const& node, OptionType type)
{
    auto const text = scalar_text(node).value_or("");
    bool const is_whole = base::parse_integer(text, INT64_MIN, INT64_MAX).has_value(); // also "2" and 2.0
    return type == OptionType::levels   ? is_whole || text.find(',') != std::string::npos
           : type == OptionType::number ? is_whole
           : type == OptionType::toggle ? text == "true" || text == "false"
                                        : node.is_string();
}

base::Advice toml_hint(std::string_view description)
{
    auto const has = [description](char const* text) { return description.find(text) != std::string_view::npos; };
    return has("escape sequence") ? R"(Put a pattern or path with backslashes in single quotes, such as '^orders\.'.)"
           : has("inline table")  ? "A table in braces must be on one line, without a comma at its end."
           : has("value type")    ? "Put text in straight quotes."
                                  : "";
}

} // namespace rmqha::config
