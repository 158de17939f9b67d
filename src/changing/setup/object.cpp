#include "setup/object.hpp"

#include "base/json.hpp"
#include "topology/topology.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace rmqha::setup {
namespace {

using nlohmann::json;

bool is_nothing(std::string const& text)
{
    return text.empty() || text == "\"\"" || text == "[]" || text == "{}" || text == "null";
}

bool is_same(std::string const& left, std::string const& right)
{
    return left == right ||
           (!left.empty() && !right.empty() && base::required_json<json>(left) == base::required_json<json>(right));
}

bool is_object(std::string const& text)
{
    return text.starts_with('{');
}

void add_members(std::string const& name, std::string const& before, std::string const& after,
                 std::vector<FieldChange>& changes)
{
    auto const old = base::required_json<json>(before.empty() ? "{}" : before);
    auto const now = base::required_json<json>(after);
    std::set<std::string> keys;
    for (auto const* const object : {&old, &now}) {
        for (auto const& [key, value] : object->items()) {
            keys.insert(key);
        }
    }
    for (auto const& key : keys) {
        auto const left = old.contains(key) ? canonical(old[key]) : "";
        auto const right = now.contains(key) ? canonical(now[key]) : "";
        if (!is_same(left, right)) {
            changes.push_back({fmt::format("{}.{}", name, key), left, right});
        }
    }
}

} // namespace

Object const* find_object(std::vector<Object> const& objects, Identity const& id)
{
    auto const found = std::ranges::lower_bound(objects, id, {}, &Object::id);
    return found != objects.end() && found->id == id ? &*found : nullptr;
}

Object* find_object(std::vector<Object>& objects, Identity const& id)
{
    auto const found = std::ranges::lower_bound(objects, id, {}, &Object::id);
    return found != objects.end() && found->id == id ? &*found : nullptr;
}

std::string const& field_of(Object const& object, std::string_view name)
{
    static std::string const none;
    auto const found = object.fields.find(name);
    return found == object.fields.end() ? none : found->second;
}

std::string text_of(Object const& object, std::string_view name)
{
    auto const& text = field_of(object, name);
    return text.empty() ? text : topology::string_in(text);
}

bool is_routing(Kind kind)
{
    return kind == Kind::exchange || kind == Kind::queue || kind == Kind::binding;
}

bool has_arguments(Identity const& id)
{
    return id.kind == Kind::binding && id.names.back() != "{}";
}

std::string title_of(Identity const& id)
{
    auto const in_vhost = fmt::format(" in vhost \"{}\"", id.vhost);
    auto const name = [&id](std::size_t place) -> std::string const& { return id.names.at(place); };
    switch (id.kind) {
    case Kind::vhost:
        return fmt::format("vhost \"{}\"", id.vhost);
    case Kind::user:
        return fmt::format("user \"{}\"", name(0));
    case Kind::permission:
        return fmt::format("permissions of user \"{}\"{}", name(0), in_vhost);
    case Kind::topic_permission:
        return fmt::format(R"(topic permissions of user "{}" for exchange "{}"{})", name(0), name(1), in_vhost);
    case Kind::parameter:
        return fmt::format("{} \"{}\"{}", name(0), name(1), in_vhost);
    case Kind::global_parameter:
        return fmt::format("global parameter \"{}\"", name(0));
    case Kind::exchange:
        return fmt::format("exchange \"{}\"{}", name(0), in_vhost);
    case Kind::queue:
        return fmt::format("queue \"{}\"{}", name(0), in_vhost);
    case Kind::binding:
        break;
    }
    return fmt::format(R"(binding of {} "{}" to exchange "{}" with key "{}"{}{})", name(1), name(2), name(0), name(3),
                       name(4) == "{}" ? "" : " and arguments " + name(4), in_vhost);
}

std::string canonical(json const& value)
{
    return base::json_text(value);
}

std::vector<FieldChange> differences(Fields const& before, Fields const& after)
{
    std::vector<FieldChange> changes;
    for (auto const& [name, value] : after) {
        auto const found = before.find(name);
        auto const& old = found == before.end() ? std::string() : found->second;
        bool const is_off = (old.empty() && value == "false") || (old == "false" && value.empty());
        if (is_same(old, value) || is_off || (is_nothing(old) && is_nothing(value))) {
            continue;
        }
        if (is_object(value) && (old.empty() || is_object(old))) {
            add_members(name, old, value, changes);
        } else {
            changes.push_back({name, old, value});
        }
    }
    return changes;
}

} // namespace rmqha::setup
