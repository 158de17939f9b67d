#include "topology/binding_arguments.hpp"

#include "base/encoding.hpp"
#include "base/json.hpp"
#include "base/units.hpp"
#include "topology/argument_hash.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>

namespace rmqha::topology {

namespace {

using amqp::NumberType;
using Candidates = std::vector<amqp::Value>; ///< the likeliest first

constexpr std::size_t k_most_combinations = 20'000;
constexpr std::size_t k_most_nested = 512; // enough for the x-bound-from of a federation link

std::optional<std::uint32_t> hash_in(std::string const& properties_key)
{
    auto text = properties_key.substr(properties_key.rfind('~') + 1);
    std::ranges::replace(text, '-', '+');
    std::ranges::replace(text, '_', '/');
    auto const bytes = base::from_base64(text + "==");
    if (!bytes || bytes->size() != sizeof(std::uint32_t)) {
        return std::nullopt;
    }
    std::uint32_t hash = 0;
    for (char const c : *bytes) {
        hash = hash << 8U | static_cast<unsigned char>(c);
    }
    return hash;
}

Candidates integers_like(std::int64_t number)
{
    Candidates all{{number}};
    for (auto const& [type, fits] : {std::pair(NumberType::int32, std::in_range<std::int32_t>(number)),
                                     std::pair(NumberType::int8, std::in_range<std::int8_t>(number)),
                                     std::pair(NumberType::int16, std::in_range<std::int16_t>(number)),
                                     std::pair(NumberType::uint8, std::in_range<std::uint8_t>(number)),
                                     std::pair(NumberType::uint16, std::in_range<std::uint16_t>(number)),
                                     std::pair(NumberType::uint32, std::in_range<std::uint32_t>(number))}) {
        if (fits) {
            all.push_back({number, type});
        }
    }
    if (number >= 0) {
        all.push_back({amqp::Timestamp{static_cast<std::uint64_t>(number)}});
    }
    return all;
}

/// The API writes a decimal as its scale, a point and its digits: 19.90 as 2.199.
Candidates fractions_like(nlohmann::json const& json)
{
    constexpr std::int64_t k_most_digits = std::numeric_limits<std::uint32_t>::max();
    auto const number = json.get<double>();
    Candidates all{{number}, {number, NumberType::float32}};
    auto const text = base::json_text(json);
    auto const point = std::min(text.find('.'), text.size() - 1);
    auto const scale = base::parse_integer(text.substr(0, point), 0, std::numeric_limits<std::uint8_t>::max());
    auto const digits = base::parse_integer(text.substr(point + 1), 0, k_most_digits);
    for (auto whole = digits.value_or(0); scale && digits && whole <= k_most_digits; whole *= 10) {
        all.push_back({static_cast<double>(whole) / std::pow(10.0, static_cast<double>(*scale)), NumberType::decimal,
                       static_cast<std::uint8_t>(*scale)});
        if (whole == 0) {
            break;
        }
    }
    return all;
}

Candidates strings_like(std::string const& text)
{
    constexpr std::string_view k_encoded = "Not UTF-8, base64 is: ";
    Candidates all{{text}, {amqp::Binary{text}}};
    if (text == "undefined") {
        all.insert(all.begin(), amqp::Value{});
    } else if (auto const bytes =
                   text.starts_with(k_encoded) ? base::from_base64(text.substr(k_encoded.size())) : std::nullopt) {
        all.insert(all.begin(), {{*bytes}, {amqp::Binary{*bytes}}});
    }
    return all;
}

/// Hands one choice from each list to `take`, until it returns true, or after `most` of them.
bool for_each_combination(std::vector<Candidates> const& lists, std::size_t most,
                          std::function<bool(amqp::Array const&)> const& take)
{
    std::vector<std::size_t> places(lists.size());
    for (std::size_t tried = 0; tried < most; ++tried) {
        amqp::Array values;
        for (std::size_t i = 0; i < lists.size(); ++i) {
            values.push_back(lists[i][places[i]]);
        }
        if (take(values)) {
            return true;
        }
        std::size_t wheel = 0;
        while (wheel < lists.size() && ++places[wheel] == lists[wheel].size()) {
            places[wheel++] = 0;
        }
        if (wheel == lists.size()) {
            break;
        }
    }
    return false;
}

amqp::Table named(std::vector<std::string> const& names, amqp::Array const& values)
{
    amqp::Table table;
    for (std::size_t i = 0; i < names.size(); ++i) {
        table.push_back({names[i], values[i]});
    }
    return table;
}

Candidates values_like(nlohmann::json const& json);

/// The broker sorts a binding's arguments, but not the tables in them: JSON has lost their order.
Candidates containers_like(nlohmann::json const& json)
{
    std::vector<std::string> names;
    std::vector<Candidates> lists;
    for (auto const& [name, value] : json.items()) {
        names.push_back(name);
        lists.push_back(values_like(value));
    }
    Candidates all;
    for_each_combination(lists, k_most_nested, [&](amqp::Array const& values) {
        if (json.is_array()) {
            all.push_back({values});
            return false;
        }
        auto table = named(names, values);
        do {
            all.push_back({table});
        } while (all.size() < k_most_nested && std::ranges::next_permutation(table, {}, &amqp::Field::name).found);
        return all.size() >= k_most_nested;
    });
    return all;
}

Candidates values_like(nlohmann::json const& json)
{
    if (json.is_structured()) {
        return containers_like(json);
    }
    if (json.is_number()) {
        return json.is_number_float() ? fractions_like(json) : integers_like(json.get<std::int64_t>());
    }
    if (json.is_string()) {
        return strings_like(json.get<std::string>());
    }
    return {json.is_boolean() ? amqp::Value{json.get<bool>()} : amqp::Value{}};
}

} // namespace

std::optional<amqp::Table> exact_arguments(Binding const& binding)
{
    auto const& key = binding.properties_key;
    bool const has_hash = key != "~" && key.contains('~');
    if (binding.arguments.empty()) {
        return has_hash ? std::nullopt : std::optional(amqp::Table{});
    }
    auto const hash = has_hash ? hash_in(key) : std::nullopt;
    std::vector<std::string> names;
    std::vector<Candidates> lists;
    for (auto const& [name, text] : binding.arguments) {
        names.push_back(name);
        lists.push_back(values_like(base::parsed_json<nlohmann::json>(text)));
    }
    amqp::Table table;
    auto const fits = [&](amqp::Array const& values) {
        table = named(names, values);
        return key.empty() || hash == argument_hash(table);
    };
    auto plain = lists; // among many strings, the types of the other values are found sooner so
    for (auto& list : plain) {
        if (std::holds_alternative<std::string>(list.front().data) && list.size() == 2) {
            list.pop_back();
        }
    }
    if (for_each_combination(plain, k_most_combinations, fits) ||
        for_each_combination(lists, k_most_combinations, fits)) {
        return table;
    }
    return std::nullopt;
}

} // namespace rmqha::topology
