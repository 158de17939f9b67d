#include "transfer/address.hpp"

#include "amqp/property_list.hpp"
#include "base/digest.hpp"
#include "topology/applications.hpp"

#include <algorithm>
#include <optional>

namespace rmqha::transfer {

namespace {

template <typename Value>
Value const* value_in(amqp::Table const& table, std::string_view name)
{
    auto const found = std::ranges::find(table, name, &amqp::Field::name);
    return found == table.end() ? nullptr : std::get_if<Value>(&found->value.data);
}

std::optional<Death> death_in(amqp::Value const& entry)
{
    auto const* const table = std::get_if<amqp::Table>(&entry.data);
    auto const* const keys = table == nullptr ? nullptr : value_in<amqp::Array>(*table, "routing-keys");
    if (keys == nullptr || value_in<std::string>(*table, "exchange") == nullptr) {
        return std::nullopt;
    }
    auto const text = [&](std::string_view name) {
        auto const* const value = value_in<std::string>(*table, name);
        return value == nullptr ? std::string() : *value;
    };
    Death death{.queue = text("queue"), .reason = text("reason"), .exchange = text("exchange"), .routing_keys = {}};
    death.had_expiration = !text("original-expiration").empty();
    if (auto const* const count = value_in<std::int64_t>(*table, "count")) {
        death.count = *count;
    }
    if (auto const* const time = value_in<amqp::Timestamp>(*table, "time")) {
        death.time = time->seconds;
    }
    for (auto const& key : *keys) {
        if (auto const* const one = std::get_if<std::string>(&key.data)) {
            death.routing_keys.push_back(*one);
        }
    }
    return death.routing_keys.empty() ? std::nullopt : std::optional(death);
}

} // namespace

std::vector<Death> deaths_of(amqp::Table const& headers)
{
    std::vector<Death> deaths;
    if (auto const* const entries = value_in<amqp::Array>(headers, "x-death")) {
        for (auto const& entry : *entries) {
            auto death = death_in(entry);
            if (!death) {
                break;
            }
            deaths.push_back(std::move(*death));
        }
    }
    return deaths;
}

std::optional<Death> origin_of(amqp::Table const& headers, std::string_view own_header)
{
    auto const text = [&](std::string_view name) {
        return name.empty() ? nullptr : value_in<std::string>(headers, name);
    };
    auto const failed_in = [&](std::string const& queue) { // frameworks put an exchange of the same name in front
        return Death{queue, std::string(k_failed), queue, {queue}};
    };
    if (auto const* const queue = text(own_header); queue != nullptr && !queue->empty()) {
        return Death{*queue, std::string(k_failed), "", {*queue}};
    }
    for (auto const& application : topology::applications()) {
        auto const& names = application.origin;
        if (auto const* const queue = text(names.queue); queue != nullptr && !queue->empty()) {
            return failed_in(*queue);
        }
        if (auto const* const address = text(names.address); address != nullptr && !address->empty()) {
            auto const path = address->substr(0, address->find('?'));
            return failed_in(path.substr(path.contains('/') ? path.rfind('/') + 1 : path.find(':') + 1));
        }
        auto const* const exchange = text(names.exchange);
        if (auto const* const key = text(names.routing_key); exchange != nullptr && key != nullptr) {
            return Death{exchange->empty() ? *key : "", std::string(k_failed), *exchange, {*key}};
        }
    }
    auto deaths = deaths_of(headers);
    return deaths.empty() ? std::nullopt : std::optional(std::move(deaths.front()));
}

std::int64_t returns_of(amqp::Table const& headers)
{
    auto const* const count = value_in<std::int64_t>(headers, "x-delivery-count");
    return count == nullptr ? 0 : *count;
}

std::int64_t returns_of(std::string_view encoded_properties)
{
    bool counted = false;
    amqp::PropertyList(encoded_properties).for_each_header([&](auto const& header) {
        counted = counted || header.name == "x-delivery-count";
    });
    return counted ? returns_of(amqp::decoded(encoded_properties).headers) : 0;
}

std::optional<std::uint64_t> offset_of(amqp::Table const& headers)
{
    auto const* const offset = value_in<std::int64_t>(headers, "x-stream-offset");
    return offset == nullptr ? std::nullopt : std::optional(static_cast<std::uint64_t>(*offset));
}

bool is_delivery_header(std::string_view name)
{
    return name == "x-delivery-count" || name == "x-acquired-count" || name == "x-stream-offset";
}

std::uint64_t fingerprint(std::string_view routing_key, std::string_view encoded_properties, std::string_view body)
{
    amqp::PropertyList const properties(encoded_properties);
    auto sum = base::digest(body, base::digest(routing_key));
    properties.for_each_header([&](auto const& header) {
        auto const name = header.name;
        bool const on_death =
            name == "x-death" || name.starts_with("x-first-death-") || name.starts_with("x-last-death-");
        sum += on_death || name == "BCC" || is_delivery_header(name) ? 0 : base::digest(header.bytes);
    });
    return properties.digest_without_headers(sum);
}

} // namespace rmqha::transfer
