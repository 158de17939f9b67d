#include "site/copy_headers.hpp"

#include "amqp/property_list.hpp"
#include "site/names.hpp"

#include <algorithm>

namespace rmqha::site {
namespace {

template <typename Type>
Type const* field_in(amqp::Table const& table, std::string_view name)
{
    auto const found = std::ranges::find(table, name, &amqp::Field::name);
    return found == table.end() ? nullptr : std::get_if<Type>(&found->value.data);
}

bool names_ours(amqp::Table const& table, std::string_view field)
{
    auto const* const name = field_in<std::string>(table, field);
    return name != nullptr && management::is_site_object(*name);
}

/// The newest entry of a header that lists tables, if its `field` names one of our objects.
amqp::Table const* our_entry(amqp::Table const& headers, std::string_view header, std::string_view field)
{
    auto const* const entries = field_in<amqp::Array>(headers, header);
    auto const* const entry =
        entries == nullptr || entries->empty() ? nullptr : std::get_if<amqp::Table>(&entries->front().data);
    return entry != nullptr && names_ours(*entry, field) ? entry : nullptr;
}

void remove_newest_entry(amqp::Table& headers, std::string_view header)
{
    auto const field = std::ranges::find(headers, header, &amqp::Field::name);
    auto& entries = std::get<amqp::Array>(field->value.data);
    entries.erase(entries.begin());
    if (entries.empty()) {
        headers.erase(field);
    }
}

} // namespace

bool came_by_link(amqp::Properties const& properties)
{
    return our_entry(properties.headers, "x-received-from", "exchange") != nullptr;
}

bool is_first_copy(amqp::Properties const& properties)
{
    auto const* const hop = our_entry(properties.headers, "x-received-from", "exchange");
    auto const* const redelivered = hop != nullptr ? field_in<bool>(*hop, "redelivered") : nullptr;
    return redelivered != nullptr && !*redelivered;
}

std::string original_properties(std::string const& encoded)
{
    auto properties = amqp::decoded(encoded);
    auto& headers = properties.headers;
    if (our_entry(headers, "x-received-from", "exchange") != nullptr) {
        remove_newest_entry(headers, "x-received-from");
    }
    if (auto const* const death = our_entry(headers, "x-death", "queue")) {
        if (auto const* const expiration = field_in<std::string>(*death, "original-expiration")) {
            properties.expiration = *expiration;
        }
        remove_newest_entry(headers, "x-death");
    }
    for (std::string const prefix : {"x-first-death-", "x-last-death-"}) {
        if (names_ours(headers, prefix + "queue")) {
            std::erase_if(headers, [&](amqp::Field const& field) { return field.name.starts_with(prefix); });
        }
    }
    return amqp::encoded(properties);
}

} // namespace rmqha::site
