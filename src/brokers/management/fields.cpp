#include "management/fields.hpp"

#include "base/json.hpp"
#include "management/problem.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace rmqha::management {

using nlohmann::json;

json const* member(json const& object, char const* key)
{
    if (!object.is_object()) {
        return nullptr;
    }
    auto const found = object.find(key);
    return found == object.end() || found->is_null() ? nullptr : &*found;
}

json const& object_in(json const& object, char const* key)
{
    static json const nothing = json::object();
    json const* const found = member(object, key);
    return found != nullptr && found->is_object() ? *found : nothing;
}

std::string text(json const& object, char const* key)
{
    json const* value = member(object, key);
    return value != nullptr && value->is_string() ? value->get<std::string>() : std::string();
}

base::Told<std::uint64_t> number(json const& object, char const* key)
{
    json const* value = member(object, key);
    if (value == nullptr || !value->is_number() || value->get<double>() < 0) {
        return std::nullopt; // "not_available", "undefined", ...
    }
    if (!value->is_number_float()) {
        return value->get<std::uint64_t>();
    }
    auto const real = value->get<double>();
    return real < 0x1p64 ? std::optional(static_cast<std::uint64_t>(real)) : std::nullopt;
}

base::Told<int> small_number(json const& object, char const* key)
{
    auto const value = number(object, key);
    return value && *value < 1'000'000 ? std::optional(static_cast<int>(*value)) : std::nullopt;
}

base::Told<bool> truth(json const& object, char const* key)
{
    json const* value = member(object, key);
    return value != nullptr && value->is_boolean() ? std::optional(value->get<bool>()) : std::nullopt;
}

base::Told<std::vector<std::string>> texts(json const& object, char const* key)
{
    json const* value = member(object, key);
    if (value == nullptr || !value->is_array()) {
        return std::nullopt;
    }
    std::vector<std::string> list;
    for (json const& item : *value) {
        if (item.is_string()) {
            list.push_back(item.get<std::string>());
        }
    }
    return list;
}

std::vector<std::string> tags(json const& object)
{
    if (auto list = texts(object, "tags")) {
        return *list;
    }
    std::vector<std::string> found;
    auto const list = text(object, "tags");
    for (std::size_t at = 0; at < list.size();) {
        std::size_t const end = std::min(list.find(',', at), list.size());
        found.push_back(list.substr(at, end - at));
        at = end + 1;
    }
    return found;
}

base::Told<std::uint64_t> transient_messages_in(nlohmann::json const& queue)
{
    auto const type = text(queue, "type");
    if ((!type.empty() && type != "classic") || truth(queue, "durable") == false || truth(queue, "exclusive") == true ||
        !texts(queue, "slave_nodes").known().empty()) {
        return 0U;
    }
    auto const messages = number(queue, "messages");
    auto const persistent = number(queue, "messages_persistent");
    if (!messages || !persistent) {
        return std::nullopt;
    }
    return *messages - std::min(*messages, *persistent);
}

Problem unreadable(std::string const& wanted)
{
    return {Problem::Kind::unreadable, "the answer is not " + wanted};
}

bool has_name(json const& item)
{
    json const* const name = member(item, "name");
    return name != nullptr && name->is_string();
}

std::optional<Problem> for_each_item(http::Result const& result, std::function<void(json const&)> const& take)
{
    if (auto problem = problem_in(result)) {
        return problem;
    }
    using Event = json::parse_event_t;
    bool in_list = false;
    constexpr std::size_t k_most_items = 1'000'000;
    std::size_t items = 0;
    auto const look = [&](int depth, Event event, json& item) {
        in_list = in_list || (depth == 0 && event == Event::array_start);
        if (depth > base::k_deepest_json) {
            throw Problem{Problem::Kind::unreadable, "the answer is nested too deeply"};
        }
        bool const whole = event == Event::object_end || event == Event::array_end || event == Event::value;
        if (depth != 1 || !in_list || !whole) {
            return true;
        }
        if (item.is_array() || ++items > k_most_items) {
            throw unreadable(item.is_array() ? "a list of objects" : "a list of at most a million objects");
        }
        take(item);
        return false; // it need not be kept
    };
    try { // nothing else stops the parser
        json const body = json::parse(std::get<http::Response>(result).body, look, false);
        return body.is_array() ? std::nullopt : std::optional(unreadable("a JSON array"));
    } catch (Problem const& problem) {
        return problem;
    }
}

std::string missing_field(nlohmann::json const& object, std::span<char const* const> fields)
{
    auto const found = std::ranges::find_if(fields, [&](char const* field) { return !object.contains(field); });
    return found == fields.end() ? "" : *found;
}

} // namespace rmqha::management
