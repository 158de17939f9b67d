#include "setup/schema.hpp"

#include "base/json.hpp"
#include "policy/key.hpp"
#include "setup/form.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace rmqha::setup {
namespace {

using nlohmann::ordered_json;

constexpr char const* k_variable = "\\$\\{"; ///< a value that a variable fills in

ordered_json split_words(std::string_view words)
{
    auto list = ordered_json::array();
    for (std::size_t at = 0; at <= words.size();) {
        auto const end = std::min(words.find('|', at), words.size());
        list.push_back(words.substr(at, end - at));
        at = end + 1;
    }
    return list;
}

ordered_json or_variable(ordered_json type)
{
    return {{"anyOf", {std::move(type), {{"type", "string"}, {"pattern", k_variable}}}}};
}

ordered_json type_of(Member const& member)
{
    switch (member.type) {
    case Type::text:
        return member.words.empty() ? ordered_json{{"type", "string"}}
                                    : or_variable({{"enum", split_words(member.words)}});
    case Type::texts:
        return {{"type", "array"}, {"items", {{"type", "string"}}}};
    case Type::truth:
        return {{"type", "boolean"}};
    case Type::limits:
        return {{"type", "object"}, {"additionalProperties", or_variable({{"type", "integer"}})}};
    case Type::arguments:
        return {{"type", "object"}};
    case Type::any:
        break;
    }
    return ordered_json::object();
}

ordered_json entry_of(Form const& form)
{
    auto members = ordered_json::object();
    auto required = ordered_json::array();
    if (!form.vhost.empty()) {
        members[std::string(form.vhost)] = {{"type", "string"}, {"description", "name of the vhost"}};
    }
    if (form.kind == Kind::vhost) {
        required.push_back("name");
    }
    for (auto const& member : form.members) {
        auto type = type_of(member);
        type["description"] = member.help;
        if (!member.standard.empty()) {
            type["default"] = base::required_json<ordered_json>(member.standard);
        } else if (member.identifies || member.type == Type::any) {
            required.push_back(member.name);
        }
        members[std::string(member.name)] = std::move(type);
    }
    return {{"type", "object"}, {"properties", members}, {"required", required}, {"additionalProperties", false}};
}

ordered_json policy_entry()
{
    auto definition = ordered_json::object();
    for (auto const& key : policy::keys()) {
        bool const number = key.kind == policy::ValueKind::whole || key.kind == policy::ValueKind::count ||
                            key.kind == policy::ValueKind::amount;
        definition[std::string(key.name)] = key.kind == policy::ValueKind::word
                                                ? or_variable({{"enum", split_words(key.words)}})
                                            : number ? or_variable({{"type", "integer"}})
                                                     : ordered_json::object();
    }
    return {{"type", "object"},
            {"properties",
             {{"name", {{"type", "string"}}},
              {"vhost", {{"type", "string"}}},
              {"vhosts", {{"type", "string"}, {"description", "regular expression, in place of vhost"}}},
              {"operator", {{"type", "boolean"}, {"description", "an operator policy"}}},
              {"pattern", {{"type", "string"}, {"description", "regular expression for names of queues or exchanges"}}},
              {"apply_to",
               {{"enum", {"all", "queues", "classic_queues", "quorum_queues", "streams", "exchanges"}},
                {"default", "all"}}},
              {"priority", {{"type", "number"}, {"default", 0}}},
              {"definition", {{"type", "object"}, {"properties", definition}}}}},
            {"required", {"name", "pattern", "definition"}}};
}

} // namespace

ordered_json schema()
{
    ordered_json lists{{"$schema", {{"type", "string"}}},
                       {"vhost", {{"type", "string"}, {"description", "vhost of entries that name none"}}}};
    for (auto const& form : forms()) {
        ordered_json const entry{{"anyOf", {entry_of(form), {{"type", "string"}, {"description", "its name"}}}}};
        lists[std::string(form.list)] = {{"type", "array"}, {"items", entry}};
    }
    lists["policies"] = {{"type", "array"}, {"items", policy_entry()}};
    return {{"$schema", "http://json-schema.org/draft-07/schema#"},
            {"title", "Set-up of a RabbitMQ cluster, for rmqha setup"},
            {"type", "object"},
            {"properties", lists},
            {"additionalProperties", false}};
}

} // namespace rmqha::setup
