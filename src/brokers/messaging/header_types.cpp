#include "messaging/header_types.hpp"

#include "base/error.hpp"
#include "base/units.hpp"
#include "base/utf8.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <limits>
#include <set>

namespace rmqha::messaging {

namespace {

using amqp::NumberType;

/// In the order of NumberType.
constexpr std::array<std::string_view, 9> k_type_names{"",      "int8",   "uint8",  "int16", "uint16",
                                                       "int32", "uint32", "uint64", "float"};
constexpr std::string_view k_decimal = "decimal:"; ///< followed by the scale

/// Escaped as in a JSON Pointer.
std::string path_segment(std::string_view name)
{
    std::string segment;
    for (char const c : name) {
        segment += c == '~' ? "~0" : c == '/' ? "~1" : std::string(1, c);
    }
    return segment;
}

void visit_fields(auto& table, std::string const& prefix, auto const& visit);

/// Calls `visit` with path and value of each number.
void visit_value(auto& value, std::string const& path, auto const& visit)
{
    if (auto* const table = std::get_if<amqp::Table>(&value.data)) {
        visit_fields(*table, path + "/", visit);
    } else if (auto* const array = std::get_if<amqp::Array>(&value.data)) {
        for (std::size_t i = 0; i < array->size(); ++i) {
            visit_value((*array)[i], fmt::format("{}/{}", path, i), visit);
        }
    } else if (std::holds_alternative<std::int64_t>(value.data) || std::holds_alternative<double>(value.data)) {
        visit(path, value);
    }
}

void visit_fields(auto& table, std::string const& prefix, auto const& visit)
{
    std::set<std::string_view> names;
    for (std::size_t i = 0; i < table.size(); ++i) {
        auto const& name = table[i].name;
        bool const by_name = names.insert(name).second && base::is_utf8(name);
        visit_value(table[i].value, prefix + (by_name ? path_segment(name) : fmt::format("~#{}", i)), visit);
    }
}

void set_number_type(amqp::Value& value, std::string_view name, std::string const& path)
{
    auto const scale = name.starts_with(k_decimal) ? base::parse_integer(name.substr(k_decimal.size()), 0,
                                                                         std::numeric_limits<std::uint8_t>::max())
                                                   : std::nullopt;
    auto const* const found = std::ranges::find(k_type_names, name);
    if (!scale && (name.empty() || found == k_type_names.end())) {
        throw base::Error(base::ExitCode::data, fmt::format(R"(header "{}": unknown type "{}")", path, name),
                          "Use int8, uint8, int16, uint16, int32, uint32, uint64, float or decimal:DIGITS.");
    }
    value.type = scale ? NumberType::decimal : static_cast<NumberType>(found - k_type_names.begin());
    value.scale = static_cast<std::uint8_t>(scale.value_or(0));
    bool const real = scale || value.type == NumberType::float32;
    auto const* const integer = std::get_if<std::int64_t>(&value.data);
    if (real && integer != nullptr) { // jq writes 2.0 as 2
        value.data = static_cast<double>(*integer);
    } else if (!real && integer == nullptr) {
        base::fail(base::ExitCode::data, R"(header "{}" must be a whole number, as its type is {})", path, name);
    }
}

} // namespace

nlohmann::ordered_json header_types_of(amqp::Table const& headers)
{
    auto types = nlohmann::ordered_json::object();
    visit_fields(headers, "", [&](std::string const& path, amqp::Value const& value) {
        if (value.type == NumberType::decimal) {
            types[path] = fmt::format("{}{}", k_decimal, value.scale);
        } else if (value.type != NumberType::widest) {
            types[path] = k_type_names.at(static_cast<std::size_t>(value.type));
        }
    });
    return types;
}

void apply_header_types(nlohmann::ordered_json const& types, amqp::Table& headers)
{
    if (!types.is_object() ||
        !std::all_of(types.begin(), types.end(), [](auto const& one) { return one.is_string(); })) {
        throw base::Error(base::ExitCode::data, R"("header_types" must be an object of strings)");
    }
    visit_fields(headers, "", [&](std::string const& path, amqp::Value& value) {
        if (auto const found = types.find(path); found != types.end()) {
            set_number_type(value, found->get_ref<std::string const&>(), path);
        }
    });
}

} // namespace rmqha::messaging
