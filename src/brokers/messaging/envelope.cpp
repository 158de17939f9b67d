#include "messaging/envelope.hpp"

#include "base/encoding.hpp"
#include "base/error.hpp"
#include "base/json.hpp"
#include "base/spelling.hpp"
#include "base/utf8.hpp"
#include "messaging/envelope_value.hpp"
#include "messaging/header_types.hpp"
#include "messaging/property_names.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <limits>
#include <utility>

namespace rmqha::messaging {

namespace {

using amqp::Properties;
using Json = nlohmann::ordered_json;

constexpr auto* k_array_hint = "Write each message on a line of its own, without the brackets: jq -c '.[]' FILE";

[[noreturn]] void refuse_envelope(std::string const& reason, base::Advice const& hint = {})
{
    throw base::Error(base::ExitCode::data, reason, hint);
}

[[noreturn]] void refuse_key(std::string const& key, std::string const& where, std::vector<std::string> const& known)
{
    refuse_envelope(fmt::format("unknown \"{}\" in {}", key, where),
                    fmt::format("Use {}.{}", fmt::join(known, ", "), base::did_you_mean(key, known)));
}

std::uint64_t number_of(Json const& json, std::string const& where, std::uint64_t most)
{
    // Spreadsheets and scripts also write "2" and 2.0.
    auto number = json.is_string() ? base::parsed_json<Json>(json.get<std::string>()) : json;
    constexpr double k_largest_exact = 9e15;
    if (auto const real = number.is_number_float() ? number.get<double>() : -1;
        real >= 0 && real < k_largest_exact && real == std::floor(real)) {
        number = static_cast<std::uint64_t>(real);
    }
    if (!number.is_number_unsigned() || number.get<std::uint64_t>() > most) {
        refuse_envelope(fmt::format("{} must be a whole number from 0 to {}", where, most));
    }
    return number.get<std::uint64_t>();
}

void read_property(std::string const& key, Json const& value, Properties& into)
{
    auto const where = "property \"" + key + "\"";
    if (auto const* const text = find_text_property(key)) {
        into.*text->member = string_of(value, where);
    } else if (key == "delivery_mode") {
        into.delivery_mode = static_cast<std::uint8_t>(number_of(value, where, 255));
    } else if (key == "priority") {
        into.priority = static_cast<std::uint8_t>(number_of(value, where, 255));
    } else if (key == "timestamp") {
        into.timestamp = number_of(value, where, std::numeric_limits<std::uint64_t>::max());
    } else {
        std::vector<std::string> known{"delivery_mode", "priority", "timestamp"};
        std::transform(k_text_properties.begin(), k_text_properties.end(), std::back_inserter(known),
                       [](TextProperty const& property) { return std::string(property.name); });
        refuse_key(key, "the properties", known);
    }
}

void read_properties(Json const& json, Properties& into)
{
    if (!json.is_object()) {
        refuse_envelope("\"properties\" must be an object, not " + type_of(json));
    }
    for (auto const& [key, value] : json.items()) {
        read_property(key, value, into);
    }
}

/// The envelope's headers take the place of those of the same name.
void read_headers(Json const& envelope, amqp::Table& into)
{
    auto given = table_of(envelope.at("headers"), "header");
    if (auto const types = envelope.find("header_types"); types != envelope.end()) {
        apply_header_types(*types, given);
    }
    std::erase_if(given,
                  [](amqp::Field const& field) { return field.name == "x-stream-offset"; }); // where it came from
    std::erase_if(into, [&](amqp::Field const& old) {
        return std::any_of(given.begin(), given.end(), [&](auto const& field) { return field.name == old.name; });
    });
    std::move(given.begin(), given.end(), std::back_inserter(into));
}

/// The object or array of the member "body" as it is written in this valid JSON: parsing it would round its numbers.
std::string_view written_body(std::string_view line)
{
    int depth = 0;
    std::string_view key;
    std::size_t begin = 0;
    for (std::size_t at = 0; at < line.size(); ++at) {
        if (line[at] == '"') {
            auto const opening = at++;
            for (; line[at] != '"'; ++at) {
                at += line[at] == '\\' ? 1U : 0U;
            }
            key = depth == 1 ? line.substr(opening, at + 1 - opening) : key;
        } else if ((line[at] == '{' || line[at] == '[') && ++depth == 2) {
            begin = at;
        } else if ((line[at] == '}' || line[at] == ']') && --depth == 1 && base::required_json<Json>(key) == "body") {
            return line.substr(begin, at + 1 - begin);
        }
    }
    return {};
}

std::string body_of(Json const& json, std::string_view line)
{
    auto const plain = json.find("body");
    auto const base64 = json.find("body_base64");
    if ((plain == json.end()) == (base64 == json.end())) {
        refuse_envelope(plain == json.end() ? "no body" : "both \"body\" and \"body_base64\"",
                        R"(Give one of "body" (a string) and "body_base64"; an empty body is "body":"".)");
    }
    if (plain != json.end()) {
        if (plain->is_structured()) {
            return std::string(written_body(line));
        }
        if (!plain->is_string()) {
            refuse_envelope("\"body\" must be a string, an object or an array, not " + type_of(*plain),
                            "Put it in quotes.");
        }
        return plain->get<std::string>();
    }
    auto bytes = base64->is_string() ? base::from_base64(base64->get_ref<std::string const&>()) : std::nullopt;
    if (!bytes) {
        refuse_envelope("\"body_base64\" is not base64 in a string");
    }
    return *std::move(bytes);
}

Json properties_json(Properties const& properties)
{
    Json json = Json::object();
    if (properties.delivery_mode) {
        json["delivery_mode"] = *properties.delivery_mode;
    }
    if (properties.priority) {
        json["priority"] = *properties.priority;
    }
    if (properties.timestamp) {
        json["timestamp"] = *properties.timestamp;
    }
    for (auto const& text : k_text_properties) {
        if (auto const& value = properties.*text.member) {
            json[std::string(text.name)] = json_of(*value);
        }
    }
    return json;
}

Json parsed(std::string_view line)
{
    try {
        auto json = base::required_json<Json>(line);
        if (!json.is_object()) {
            refuse_envelope("an envelope must be a JSON object, not " + type_of(json),
                            json.is_array() ? k_array_hint : "");
        }
        return json;
    } catch (Json::exception const& error) {
        // "[json.exception.parse_error.101] parse error at line 1, column 3: …", or "[…] number overflow parsing
        // '1e999'"
        std::string_view const text = error.what();
        auto const column = text.find("column");
        auto const reason = column == std::string_view::npos ? text.find("] ") + 2 : column;
        refuse_envelope(fmt::format("invalid JSON: {}", text.substr(reason)),
                        line.starts_with('[') ? k_array_hint : "");
    }
}

} // namespace

std::string write_envelope(EnvelopeView const& view)
{
    Json json = {{"exchange", json_of(view.exchange)}, {"routing_key", json_of(view.routing_key)}};
    if (view.redelivered) {
        json["redelivered"] = *view.redelivered;
    }
    if (!view.fate.empty()) {
        json["fate"] = view.fate;
    }
    if (!view.reason.empty()) {
        json["reason"] = json_of(std::string(view.reason));
    }
    if (auto properties = properties_json(view.properties); !properties.empty()) {
        json["properties"] = std::move(properties);
    }
    if (!view.properties.headers.empty()) {
        json["headers"] = json_of(view.properties.headers);
        if (auto types = header_types_of(view.properties.headers); !types.empty()) {
            json["header_types"] = std::move(types);
        }
    }
    if (base::is_utf8(view.body)) {
        json["body"] = view.body;
    } else {
        json["body_base64"] = base::to_base64(view.body);
    }
    return base::json_text(json);
}

bool read_envelope(std::string_view line, Message& into)
{
    auto const json = parsed(line);
    bool has_key = false;
    for (auto const& [key, value] : json.items()) {
        if (key == "exchange") {
            into.exchange = string_of(value, "\"exchange\"");
        } else if (key == "routing_key") {
            into.routing_key = string_of(value, "\"routing_key\"");
            has_key = true;
        } else if (key == "properties") {
            read_properties(value, into.properties);
        } else if (key == "headers") {
            read_headers(json, into.properties.headers);
        } else if (key != "body" && key != "body_base64" && key != "header_types" && key != "redelivered" &&
                   key != "fate" && key != "reason") {
            refuse_key(key, "an envelope",
                       {"exchange", "routing_key", "body", "body_base64", "properties", "headers", "header_types",
                        "redelivered", "fate", "reason"});
        }
    }
    into.body = body_of(json, line);
    return has_key;
}

} // namespace rmqha::messaging
