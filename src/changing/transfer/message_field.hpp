#pragma once

#include "transfer/address.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace rmqha::transfer {

/// A delivery. Encoded properties are decoded when they are first needed. Not thread-safe.
class MessageView {
public:
    /// `delivery` must outlive it. Ages are counted up to `now`.
    MessageView(amqp::Delivery const& delivery, std::chrono::system_clock::time_point now,
                std::string_view origin_header = {});

    amqp::Delivery const& delivery() const noexcept { return m_delivery; }
    /// Empty when they cannot be decoded.
    amqp::Properties const& properties() const;
    /// See origin_of(); null unless it is a dead letter.
    Death const* death() const;
    /// Since it was dead-lettered; of other messages since their timestamp, or the broker's header timestamp_in_ms.
    std::optional<std::chrono::seconds> age() const;

private:
    amqp::Delivery const& m_delivery;
    std::chrono::system_clock::time_point m_now;
    std::string_view m_origin_header;
    mutable std::optional<amqp::Properties> m_properties;
    mutable std::optional<std::optional<Death>> m_death;
};

/// A header value for people: 3, true, text, [1, two], {a: 1}.
std::string text_of(amqp::Value const& value);

/// A part of a message, as --where and --by name it: "reason", "content-type", "header.tenant".
class MessageField {
public:
    /// What its values are compared with.
    enum class Unit { text, reason, number, bytes, duration, time };
    struct Value {
        std::string text;
        std::optional<long double> number{}; ///< if it is one by its type; times and durations in seconds
    };

    /// Letter case, and "_" for "-", matter only in the name of a header. Throws Error(usage) that names `option`.
    MessageField(std::string_view name, std::string_view option);

    std::string const& name() const noexcept { return m_name; }
    Unit unit() const noexcept { return m_unit; }
    /// Nothing when the message does not have it.
    std::optional<Value> value_in(MessageView const& message) const;

private:
    using Getter = std::optional<Value> (*)(MessageView const&, std::string const& key);

    std::string m_name;
    std::string m_key; ///< of the header or text property
    Unit m_unit = Unit::text;
    Getter m_get = nullptr;
};

/// Lower case, with "-" for "_".
std::string folded(std::string_view word);

} // namespace rmqha::transfer
