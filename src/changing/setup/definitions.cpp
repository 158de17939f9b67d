#include "setup/definitions.hpp"

#include "base/json.hpp"
#include "release/features.hpp"
#include "setup/form.hpp"

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace rmqha::setup {
namespace {

using nlohmann::ordered_json;

ordered_json value_of(std::string const& json)
{
    return base::required_json<ordered_json>(json);
}

/// A list of tags as all versions read it.
ordered_json joined(ordered_json const& tags)
{
    return fmt::format("{}", fmt::join(tags.get<std::vector<std::string>>(), ","));
}

ordered_json entry_of(Object const& object, bool names_classic)
{
    auto const& form = form_of(object.id.kind);
    auto entry = ordered_json::object();
    if (!form.vhost.empty()) {
        entry[std::string(form.vhost)] = object.id.vhost;
    }
    std::size_t name = 0;
    for (auto const& member : form.members) {
        std::string const key(member.name);
        if (member.identifies) {
            auto const& text = object.id.names.at(name++);
            entry[key] = member.type == Type::text ? ordered_json(text) : value_of(text);
        } else if (auto const found = object.fields.find(key); found != object.fields.end()) {
            entry[key] = value_of(found->second);
        }
    }
    if (object.id.kind == Kind::queue) {
        auto const type = object.fields.find("type");
        entry.erase("type");
        if (type != object.fields.end() && (type->second != "\"classic\"" || names_classic)) {
            entry["arguments"]["x-queue-type"] = value_of(type->second);
        }
    } else if (object.id.kind == Kind::user) {
        entry["tags"] = joined(entry.value("tags", ordered_json::array()));
    }
    return entry;
}

/// The part of a vhost that is a parameter.
ordered_json limits_of(Object const& vhost)
{
    auto const limits = vhost.fields.find("limits");
    return limits == vhost.fields.end() || limits->second == "{}" ? ordered_json()
                                                                  : ordered_json{{"vhost", vhost.id.vhost},
                                                                                 {"component", "vhost-limits"},
                                                                                 {"name", "limits"},
                                                                                 {"value", value_of(limits->second)}};
}

ordered_json with_metadata(ordered_json vhost)
{
    vhost.erase("limits");
    auto metadata = vhost;
    metadata.erase("name");
    if (!metadata.empty()) {
        vhost["metadata"] = metadata;
    }
    return vhost;
}

} // namespace

ordered_json definitions_of(std::vector<Object> const& objects, std::string const& version)
{
    bool const names_classic = release::has(version, release::Feature::classic_queue_type_argument);
    auto root = ordered_json::object();
    for (auto const& object : objects) {
        auto entry = entry_of(object, names_classic);
        if (object.id.kind == Kind::vhost) {
            entry = with_metadata(std::move(entry));
            if (auto limits = limits_of(object); !limits.is_null()) {
                root["parameters"].push_back(std::move(limits));
            }
        }
        root[std::string(form_of(object.id.kind).list)].push_back(std::move(entry));
    }
    return root;
}

} // namespace rmqha::setup
