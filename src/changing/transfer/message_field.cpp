#include "transfer/message_field.hpp"

#include "amqp/failure.hpp"
#include "amqp/property_list.hpp"
#include "base/error.hpp"
#include "base/spelling.hpp"
#include "messaging/property_names.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>

namespace rmqha::transfer {

namespace {

using FieldValue = std::optional<MessageField::Value>;
using Unit = MessageField::Unit;

FieldValue number_value(auto number)
{
    return MessageField::Value{fmt::format("{}", number), static_cast<long double>(number)};
}

template <typename Number>
FieldValue optional_number(std::optional<Number> const& number)
{
    return number ? number_value(+*number) : std::nullopt;
}

FieldValue text_value(std::string const& text)
{
    return MessageField::Value{text};
}

amqp::Value const* header_in(MessageView const& message, std::string_view name)
{
    auto const& headers = message.properties().headers;
    auto const found = std::ranges::find(headers, name, &amqp::Field::name);
    return found == headers.end() ? nullptr : &found->value;
}

FieldValue header_value(MessageView const& message, std::string const& name)
{
    auto const* const value = header_in(message, name);
    if (value == nullptr) {
        return std::nullopt;
    }
    if (auto const* const integer = std::get_if<std::int64_t>(&value->data)) {
        return number_value(*integer);
    }
    if (auto const* const real = std::get_if<double>(&value->data)) {
        return number_value(*real);
    }
    if (auto const* const time = std::get_if<amqp::Timestamp>(&value->data)) {
        return number_value(time->seconds);
    }
    return text_value(text_of(*value));
}

FieldValue property_value(MessageView const& message, std::string const& name)
{
    auto const& value = message.properties().*messaging::find_text_property(name)->member;
    return value ? text_value(*value) : std::nullopt;
}

struct KnownField {
    std::string_view name;
    Unit unit;
    FieldValue (*get)(MessageView const&, std::string const&);
};

constexpr std::array<KnownField, 12> k_fields{{
    {"origin", Unit::text,
     [](MessageView const& m, auto const&) { return m.death() ? text_value(m.death()->place()) : std::nullopt; }},
    {"reason", Unit::reason,
     [](MessageView const& m, auto const&) { return m.death() ? text_value(m.death()->reason) : std::nullopt; }},
    {"deaths", Unit::number,
     [](MessageView const& m, auto const&) { return m.death() ? optional_number(m.death()->count) : number_value(0); }},
    {"original-routing-key", Unit::text,
     [](MessageView const& m, auto const&) {
         return m.death() ? text_value(m.death()->routing_keys.front()) : std::nullopt;
     }},
    {"age", Unit::duration,
     [](MessageView const& m, auto const&) { return m.age() ? number_value(m.age()->count()) : std::nullopt; }},
    {"exchange", Unit::text, [](MessageView const& m, auto const&) { return text_value(m.delivery().exchange); }},
    {"routing-key", Unit::text, [](MessageView const& m, auto const&) { return text_value(m.delivery().routing_key); }},
    {"body", Unit::text, [](MessageView const& m, auto const&) { return text_value(m.delivery().body); }},
    {"size", Unit::bytes, [](MessageView const& m, auto const&) { return number_value(m.delivery().body.size()); }},
    {"priority", Unit::number,
     [](MessageView const& m, auto const&) { return optional_number(m.properties().priority); }},
    {"delivery-mode", Unit::number,
     [](MessageView const& m, auto const&) { return optional_number(m.properties().delivery_mode); }},
    {"timestamp", Unit::time,
     [](MessageView const& m, auto const&) { return optional_number(m.properties().timestamp); }},
}};

struct ValueText {
    std::string operator()(std::monostate /*void*/) const { return "null"; }
    std::string operator()(std::string const& text) const { return text; }
    std::string operator()(amqp::Binary const& binary) const { return binary.bytes; }
    std::string operator()(amqp::Timestamp time) const { return std::to_string(time.seconds); }
    std::string operator()(amqp::Array const& array) const
    {
        std::vector<std::string> parts(array.size());
        std::transform(array.begin(), array.end(), parts.begin(), text_of);
        return fmt::format("[{}]", fmt::join(parts, ", "));
    }
    std::string operator()(amqp::Table const& table) const
    {
        std::vector<std::string> parts(table.size());
        std::transform(table.begin(), table.end(), parts.begin(),
                       [](amqp::Field const& field) { return field.name + ": " + text_of(field.value); });
        return fmt::format("{{{}}}", fmt::join(parts, ", "));
    }
    std::string operator()(auto scalar) const { return fmt::format("{}", scalar); }
};

} // namespace

MessageView::MessageView(amqp::Delivery const& delivery, std::chrono::system_clock::time_point now,
                         std::string_view origin_header)
    : m_delivery(delivery), m_now(now), m_origin_header(origin_header)
{
}

amqp::Properties const& MessageView::properties() const
{
    if (m_delivery.encoded_properties.empty()) {
        return m_delivery.properties;
    }
    if (!m_properties) {
        try {
            m_properties = amqp::decoded(m_delivery.encoded_properties);
        } catch (amqp::Failure const&) { // nested too deep: any publisher can send that
            m_properties.emplace();
        }
    }
    return *m_properties;
}

Death const* MessageView::death() const
{
    if (!m_death) {
        m_death = origin_of(properties().headers, m_origin_header);
    }
    auto const& death = *m_death;
    return death ? &*death : nullptr;
}

std::optional<std::chrono::seconds> MessageView::age() const
{
    constexpr std::uint64_t k_per_second = 1000;
    constexpr std::uint64_t k_first_in_ms = 100'000'000'000; // as seconds it is in the year 5138
    auto since = death() != nullptr && death()->time ? death()->time : properties().timestamp;
    if (auto const* const header = since ? nullptr : header_in(*this, "timestamp_in_ms")) {
        auto const* const number = std::get_if<std::int64_t>(&header->data);
        since = number != nullptr && *number > 0 ? std::optional(static_cast<std::uint64_t>(*number)) : std::nullopt;
    }
    if (!since) {
        return std::nullopt;
    }
    while (*since >= k_first_in_ms) { // many clients put milliseconds, or less, into the timestamp
        *since /= k_per_second;
    }
    auto const now = std::chrono::floor<std::chrono::seconds>(m_now).time_since_epoch();
    return std::max(now - std::chrono::seconds(*since), std::chrono::seconds(0));
}

std::string text_of(amqp::Value const& value)
{
    return std::visit(ValueText{}, value.data);
}

std::string folded(std::string_view word)
{
    std::string result(word);
    for (auto& c : result) {
        c = c == '_' ? '-' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    }
    return result;
}

MessageField::MessageField(std::string_view name, std::string_view option) : m_name(folded(name))
{
    constexpr std::string_view k_header = "header.";
    if ((m_name.starts_with(k_header) || m_name.starts_with("headers.")) && name.find('.') + 1 < name.size()) {
        m_key = name.substr(name.find('.') + 1); // templates have the plural
        m_name = std::string(k_header) + m_key;
        m_get = header_value;
        return;
    }
    std::vector<std::string> known;
    for (auto const& field : k_fields) {
        if (known.emplace_back(field.name) == m_name) {
            m_unit = field.unit;
            m_get = field.get;
            return;
        }
    }
    for (auto const& property : messaging::k_text_properties) {
        if (known.emplace_back(folded(property.name)) == m_name) {
            m_key = property.name;
            m_get = property_value;
            return;
        }
    }
    throw base::Error(base::ExitCode::usage, fmt::format("{}: unknown field \"{}\"", option, name),
                      "Use origin, reason, age, body, routing-key, a property such as content-type, or header.NAME; "
                      "rmqha-queue(1) lists all." +
                          base::did_you_mean(m_name, known));
}

std::optional<MessageField::Value> MessageField::value_in(MessageView const& message) const
{
    return m_get(message, m_key);
}

} // namespace rmqha::transfer
